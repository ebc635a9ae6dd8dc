// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.auth;

import static io.jangada.server.internal.auth.AccessFixture.at;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.jangada.api.auth.User;
import io.jangada.server.config.AuthConfig;
import io.jangada.server.config.ConfigException;
import io.jangada.server.internal.call.Caller;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Key;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests JSON web tokens, with keys made for the test, in virtual time. */
@Tag("slow")
final class JwtTokensTest {
    private static final Duration TTL = Duration.ofMinutes(5);
    /** Key pairs that all tests share, because a new JVM needs seconds to create one. */
    private static final List<KeyPair> RSA_PAIRS = new ArrayList<>();

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;
    private int rsaPairs;
    private Instant now = Instant.ofEpochSecond(1_000_000_000);

    @ParameterizedTest
    @ValueSource(strings = {"RS256", "PS384", "ES256", "EdDSA", "HS256"})
    void tokenNamesUserAndRevisionUntilItExpires(String method) throws Exception {
        JwtTokens tokens = switch (method.substring(0, 2)) {
            case "ES" -> open(method, pair("EC"));
            case "Ed" -> open(method, pair("Ed25519"));
            case "HS" -> open(method, Optional.empty(), Optional.of(secret()));
            default -> open(method, pair("RSA"));
        };
        String token = tokens.give("u", at(7)).orElseThrow();
        assertThat(tokens.resolve(token, at(9))).isEqualTo(known("u", 7));
        now = now.plus(TTL).minusSeconds(1);
        assertThat(tokens.resolve(token, at(9))).isEqualTo(known("u", 7));
        now = now.plusSeconds(1);
        assertThat(tokens.resolve(token, at(9))).isEqualTo(new Tokens.Unknown());
    }

    @ParameterizedTest
    @CsvSource({"RS256, RSA", "ES256, EC", "EdDSA, Ed25519"})
    void privateKeyAloneIsEnough(String method, String algorithm) throws Exception {
        Path key = write("PRIVATE KEY", pair(algorithm).getPrivate());
        JwtTokens tokens = open(method, Optional.empty(), Optional.of(key));
        assertThat(tokens.resolve(tokens.give("u", at(7)).orElseThrow(), at(9)))
                .isEqualTo(known("u", 7));
    }

    @Test
    void memberWithOnlyThePublicKeyCannotIssueTokens() throws Exception {
        KeyPair pair = pair("RSA");
        Path publicKey = write("PUBLIC KEY", pair.getPublic());
        JwtTokens checks = open("RS256", Optional.of(publicKey), Optional.empty());
        String token = open("RS256", pair).give("u", at(7)).orElseThrow();
        assertThat(checks.give("u", at(7))).isEmpty();
        assertThat(checks.resolve(token, at(9))).isEqualTo(known("u", 7));
    }

    @Test
    void tokenSignedByAnotherKeyIsUnknown() throws Exception {
        String other = open("RS256", pair("RSA")).give("u", at(7)).orElseThrow();
        assertThat(open("RS256", pair("RSA")).resolve(other, at(9)))
                .isEqualTo(new Tokens.Unknown());
    }

    @Test
    void tokenWithAnotherSigningMethodIsUnknown() throws Exception {
        Path publicKey = write("PUBLIC KEY", pair("RSA").getPublic());
        JwtTokens tokens = open("RS256", Optional.of(publicKey), Optional.empty());
        SignedJWT forged = new SignedJWT(new JWSHeader(JWSAlgorithm.HS256), claims(7));
        forged.sign(new MACSigner(Files.readAllBytes(publicKey)));
        assertThat(tokens.resolve(forged.serialize(), at(9))).isEqualTo(new Tokens.Unknown());
        String none = Base64.getUrlEncoder().withoutPadding()
                .encodeToString("{\"alg\":\"none\"}".getBytes(StandardCharsets.UTF_8)) + "."
                + claims(7).toPayload().toBase64URL() + ".";
        assertThat(tokens.resolve(none, at(9))).isEqualTo(new Tokens.Unknown());
    }

    @Test
    void tokenEndsWithItsUsersPasswordButOutlivesOtherChanges() throws Exception {
        JwtTokens tokens = open("HS256", Optional.empty(), Optional.of(secret()));
        AuthState login = at(6).withUser("u", root("first hash"));
        String token = tokens.give("u", login).orElseThrow();
        AuthState deleted = login.withUser("u", null);

        assertThat(tokens.resolve(token, login.withUser("other", root("its hash"))))
                .isEqualTo(known("u", 7));
        assertThat(List.of(login.withUser("u", root("second hash")), deleted,
                deleted.withUser("u", root("second hash")),
                at(6).withUser("u", root("hash after a restore"))))
                .allMatch(state -> tokens.resolve(token, state) instanceof Tokens.Unknown);
        assertThat(tokens.resolve(token, at(5).withUser("u", root("hash on a lagging member"))))
                .isEqualTo(new Tokens.Later());
    }

    @Test
    void tokenOfAnotherIssuerCountsAsRootOnlyUntilTheNextChange() throws Exception {
        Path secret = secret();
        JwtTokens tokens = open("HS256", Optional.empty(), Optional.of(secret));
        SignedJWT etcds = new SignedJWT(new JWSHeader(JWSAlgorithm.HS256), claims(7));
        etcds.sign(new MACSigner(Files.readAllBytes(secret)));
        String token = etcds.serialize();

        assertThat(tokens.resolve(token, at(6).withUser("u", root("hash"))))
                .isEqualTo(known("u", 7));
        assertThat(tokens.resolve(token, at(7).withUser("u", root("hash"))))
                .isEqualTo(new Tokens.Unknown());
        assertThat(tokens.resolve(token, at(7).withUser("u", User.getDefaultInstance())))
                .isEqualTo(known("u", 7));
    }

    private static User root(String hash) {
        return User.newBuilder().setPassword(AccessFixture.utf8(hash)).addRoles(AuthState.ROOT)
                .build();
    }

    @Test
    void tokenWithANegativeRevisionIsUnknown() throws Exception {
        Path secret = secret();
        SignedJWT token = new SignedJWT(new JWSHeader(JWSAlgorithm.HS256), claims(-1));
        token.sign(new MACSigner(Files.readAllBytes(secret)));
        assertThat(open("HS256", Optional.empty(), Optional.of(secret))
                .resolve(token.serialize(), at(9))).isEqualTo(new Tokens.Unknown());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ".", "a.b.c", "abcdefgh.7"})
    void malformedTokenIsUnknown(String garbage) throws Exception {
        assertThat(open("RS256", pair("RSA")).resolve(garbage, at(9)))
                .isEqualTo(new Tokens.Unknown());
    }

    @Tag("thorough")
    @Test
    void unusableKeysAreRefused() throws Exception {
        KeyPair pair = pair("RSA");
        Path publicKey = write("PUBLIC KEY", pair.getPublic());
        Path otherKey = write("PRIVATE KEY", pair("RSA").getPrivate());
        refuses("RS256", Optional.of(publicKey), Optional.of(otherKey), "are not a pair");
        refuses("ES256", Optional.of(publicKey), Optional.empty(), "ES256");
        refuses("XX", Optional.of(publicKey), Optional.empty(), "XX is not supported");
        refuses("RS256", Optional.empty(), Optional.empty(), "needs a pub-key or priv-key");
        refuses("RS256", Optional.of(folder.resolve("none")), Optional.empty(), "cannot read");
        Path text = Files.writeString(folder.resolve("text"), "text");
        refuses("RS256", Optional.of(text), Optional.empty(), "text");
        Path empty = Files.writeString(folder.resolve("empty"), "");
        refuses("HS256", Optional.empty(), Optional.of(empty), "is empty");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 31, 64, 65, 200})
    void secretMayHaveAnyLength(int bytes) throws Exception {
        byte[] secret = "s".repeat(bytes).getBytes(StandardCharsets.US_ASCII);
        for (String digits : List.of("256", "384", "512")) {
            Path file = Files.write(folder.resolve("secret"), secret);
            JwtTokens tokens = open("HS" + digits, Optional.empty(), Optional.of(file));
            String token = tokens.give("u", at(7)).orElseThrow();
            int end = token.lastIndexOf('.');
            Mac mac = Mac.getInstance("HmacSHA" + digits);
            mac.init(new SecretKeySpec(secret, "HMAC"));

            assertThat(token.substring(end + 1)).isEqualTo(Base64.getUrlEncoder().withoutPadding()
                    .encodeToString(mac.doFinal(
                            token.substring(0, end).getBytes(StandardCharsets.US_ASCII))));
            assertThat(tokens.resolve(token, at(7))).isEqualTo(known("u", 7));
        }
    }

    private void refuses(String method, Optional<Path> publicKey, Optional<Path> privateKey,
            String line) {
        assertThatThrownBy(() -> open(method, publicKey, privateKey))
                .isInstanceOf(ConfigException.class).hasMessageStartingWith("--auth-token: ")
                .hasMessageContaining(line);
    }

    private JwtTokens open(String method, KeyPair pair) throws Exception {
        return open(method, Optional.of(write("PUBLIC KEY", pair.getPublic())),
                Optional.of(write("PRIVATE KEY", pair.getPrivate())));
    }

    private JwtTokens open(String method, Optional<Path> publicKey, Optional<Path> privateKey)
            throws ConfigException {
        return JwtTokens.open(new AuthConfig.Jwt(publicKey, privateKey, method, TTL), () -> now);
    }

    private JWTClaimsSet claims(long revision) {
        return new JWTClaimsSet.Builder().claim("username", "u").claim("revision", revision)
                .build();
    }

    private Path secret() throws Exception {
        return Files.writeString(folder.resolve("secret"), "s".repeat(64));
    }

    private Path write(String kind, Key key) throws Exception {
        Path file = Files.createTempFile(folder, "key", ".pem");
        return Files.writeString(file, "-----BEGIN " + kind + "-----\n"
                + Base64.getMimeEncoder().encodeToString(key.getEncoded()) + "\n-----END " + kind
                + "-----\n");
    }

    /* Each call in a test returns another pair. */
    private KeyPair pair(String algorithm) throws Exception {
        if (!algorithm.equals("RSA")) {
            return generate(algorithm);
        }
        if (rsaPairs == RSA_PAIRS.size()) {
            RSA_PAIRS.add(generate(algorithm));
        }
        return RSA_PAIRS.get(rsaPairs++);
    }

    private static KeyPair generate(String algorithm) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        if (algorithm.equals("EC")) {
            generator.initialize(new ECGenParameterSpec("secp256r1"));
        } else if (algorithm.equals("RSA")) {
            generator.initialize(2_048);
        }
        return generator.generateKeyPair();
    }

    private static Tokens.Known known(String user, long revision) {
        return new Tokens.Known(new Caller(user, revision));
    }
}
