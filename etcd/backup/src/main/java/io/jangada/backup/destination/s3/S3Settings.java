// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.destination.s3;

import io.jangada.toolclient.output.CommandFailure;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How a command reaches S3. For an empty text, the usual variable or the AWS profile applies.
 *
 * @param variables the environment; the SDK reads the credentials by itself
 * @param stallMax how long the store may be silent before an attempt fails
 */
public record S3Settings(String endpoint, String region, String caFile, String addressingStyle,
        Map<String, String> variables, Duration stallMax) {

    private static final Duration STALL_MAX = Duration.ofSeconds(20);
    private static final int PORT_MAX = 65_535;

    public S3Settings {
        variables = Map.copyOf(variables);
    }

    /** These flags, and the variables of this process. */
    public static S3Settings of(String endpoint, String region, String caFile,
            String addressingStyle) {
        return new S3Settings(endpoint, region, caFile, addressingStyle, System.getenv(),
                STALL_MAX);
    }

    /** A text, and the flag, variable or profile setting that it comes from. */
    record Value(String source, String text) {
        URI url() {
            try {
                URI url = new URI(text);
                if (text.matches("https?://[^?#]+") && url.getHost() != null
                        && url.getPort() <= PORT_MAX) {
                    return url;
                }
            } catch (URISyntaxException _) {
                // Its message would show a password.
            }
            throw refused("but must be http://HOST[:PORT] or https://HOST[:PORT]");
        }

        CommandFailure refused(String reason) {
            return CommandFailure
                    .badArguments(source + " is " + S3Address.quoted(text) + ", " + reason);
        }
    }

    /** Empty for Amazon's own endpoints. The order is that of the AWS CLI (its user guide, "Using endpoints"). */
    Optional<URI> chosenEndpoint() {
        return flag("--s3-endpoint", endpoint).or(this::configuredEndpoint).map(value -> {
            if (value.text().contains("@")) {
                throw value.refused(
                        "but must not contain credentials; put them in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
            }
            return value.url();
        });
    }

    private Optional<Value> configuredEndpoint() {
        if (isTrue(variable("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS")
                .or(() -> AwsProfile.setting("ignore_configured_endpoint_urls")))) {
            return Optional.empty();
        }
        return variable("AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL")
                .or(() -> AwsProfile.serviceSetting("s3.endpoint_url"))
                .or(() -> AwsProfile.setting("endpoint_url"));
    }

    /** Whether the profile turns {@code setting} on. */
    static boolean isOnInProfile(String setting) {
        return isTrue(AwsProfile.setting(setting));
    }

    private static boolean isTrue(Optional<Value> value) {
        return value.filter(one -> one.text().equalsIgnoreCase("true")).isPresent();
    }

    Optional<String> chosenRegion() {
        return flag("--s3-region", region).or(() -> variable("AWS_REGION", "AWS_DEFAULT_REGION"))
                .map(value -> {
                    if (!value.text().matches("\\p{Alnum}[-\\p{Alnum}]*")) {
                        throw value.refused("but must be a region such as eu-west-1");
                    }
                    return value.text();
                });
    }

    /** "path", "virtual" or "auto". The profile's style belongs to the endpoint that other AWS tools use, so --s3-endpoint ignores it. */
    String chosenAddressingStyle() {
        if (addressingStyle.isEmpty()) {
            return AwsProfile.setting("s3.addressing_style").filter(_ -> endpoint.isEmpty())
                    .map(Value::text).filter(style -> style.matches("path|virtual")).orElse("auto");
        }
        if (!addressingStyle.matches("path|virtual|auto")) {
            throw new Value("--s3-addressing-style", addressingStyle)
                    .refused("but must be path, virtual or auto");
        }
        return addressingStyle;
    }

    Optional<Value> chosenCaFile() {
        return flag("--s3-cacert", caFile).or(this::configuredCaFile);
    }

    /** The CAs that other AWS tools use. A store without TLS does not need the profile's file, which may exist only on other machines. */
    Optional<Value> configuredCaFile() {
        return variable("AWS_CA_BUNDLE").map(this::inHome)
                .or(() -> AwsProfile.setting("ca_bundle").map(this::inHome)
                        .filter(file -> !isPlain() || S3Trust.canRead(file)));
    }

    private boolean isPlain() {
        return chosenEndpoint().filter(url -> url.getScheme().equals("http")).isPresent();
    }

    private Value inHome(Value file) {
        String home = variable("HOME").map(Value::text).orElse(System.getProperty("user.home"));
        return file.text().startsWith("~/")
                ? new Value(file.source(), home + file.text().substring(1))
                : file;
    }

    private static Optional<Value> flag(String name, String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(new Value(name, text));
    }

    /** The first of these variables that is not empty. */
    Optional<Value> variable(String... names) {
        return Stream.of(names).map(name -> new Value(name, variables.getOrDefault(name, "")))
                .filter(value -> !value.text().isEmpty()).findFirst();
    }

    /** Leaves out the values, which may be secret. */
    @Override
    public String toString() {
        return "S3Settings";
    }
}
