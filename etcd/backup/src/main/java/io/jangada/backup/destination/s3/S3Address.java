// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.destination.s3;

import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A place in S3.
 *
 * @param prefix empty, or ends with a slash
 */
public record S3Address(String bucket, String prefix) {
    public static final String SCHEME = "s3://";

    /** Old buckets and other stores may have capitals and underscores. */
    private static final Pattern BUCKET = Pattern.compile("\\p{Alnum}[-.\\w]{1,253}\\p{Alnum}");
    /** Some stores normalize such paths, and other tools take a query for options. */
    private static final Pattern BAD_FOLDER = Pattern.compile("(?s)\\.{0,2}|.*[?\\p{Cntrl}].*");

    /**
     * Parses a URL that begins with {@link #SCHEME}.
     *
     * @throws CommandFailure if the rest is not {@code BUCKET} or {@code BUCKET/PREFIX}
     */
    public static S3Address parse(String url) {
        List<String> names = List
                .of(url.substring(SCHEME.length()).replaceFirst("/\\z", "").split("/", -1));
        List<String> folders = names.subList(1, names.size());
        if (!BUCKET.matcher(names.getFirst()).matches()) {
            throw CommandFailure.badArguments("DEST is " + quoted(url)
                    + ", but a bucket name must have 3 to 255 letters, digits, dots or hyphens;"
                    + " to name a server, use --s3-endpoint");
        }
        if (names.getFirst().endsWith("--x-s3")) {
            throw CommandFailure.badArguments("DEST is " + quoted(url)
                    + ", but a directory bucket cannot list files in order; use a general purpose bucket");
        }
        if (folders.stream().anyMatch(BAD_FOLDER.asMatchPredicate())) {
            throw CommandFailure.badArguments("DEST is " + quoted(url)
                    + ", but the prefix must not contain \"//\", \"/./\", \"/../\", \"?\" or control characters");
        }
        return new S3Address(names.getFirst(),
                folders.isEmpty() ? "" : String.join("/", folders) + "/");
    }

    /** Any URL for a message, without its user, password and query. It may be malformed. */
    public static String quoted(String url) {
        return GoText.quoted(
                url.replaceFirst("(?s)^(\\w+:/+)?.*@", "$1***@").replaceFirst("(?s)\\?.+", "?***"));
    }

    String key(String name) {
        return prefix + name;
    }

    @Override
    public String toString() {
        return (SCHEME + bucket + "/" + prefix).replaceFirst("/\\z", "");
    }
}
