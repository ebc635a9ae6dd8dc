// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.auth;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.MACVerifier;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.jangada.server.config.AuthConfig;
import io.jangada.server.config.ConfigException;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.text.FileErrors;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.EdECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Date;
import java.util.Optional;

/**
 * etcd's JSON web tokens. The claims are {@code username}, {@code revision} (of the users and roles at the log-in) and {@code exp}. The
 * server stores no tokens. A token is valid until it expires. For requests with keys, it is also invalid after users or roles have changed.
 *
 * <p>Unlike etcd's, a token also has a digest of the user's salted password hash. So it ends when the password changes or the user is
 * deleted, and the replicated state needs no record of when that happened. etcd and older members ignore that claim.
 *
 * <p>Supports RSA (RS, PS), elliptic curves (ES, EdDSA) and HMAC (HS). Thread-safe.
 */
public final class JwtTokens implements Tokens {
    private static final String FLAG = "--auth-token: ";
    private static final String PASSWORD_ID = "password_id";
    /**
     * Shorter secrets are padded to this length. It does not exceed the block size of any of the hash functions, and suffices for HS512 in
     * the library.
     */
    private static final int SECRET_BYTES_MIN = 64;

    private final JWSAlgorithm algorithm;
    private final Keys keys;
    private final Duration ttl;
    private final InstantSource clock;

    private record Keys(JWSVerifier verifier, Optional<JWSSigner> signer) {}

    private JwtTokens(JWSAlgorithm algorithm, Keys keys, Duration ttl, InstantSource clock) {
        this.algorithm = algorithm;
        this.keys = keys;
        this.ttl = ttl;
        this.clock = clock;
    }

    /**
     * Reads the keys. Blocks.
     *
     * @throws ConfigException if a key is missing, unreadable or does not fit the method, if the two keys are not a pair, or if the method
     *     is unknown
     */
    public static JwtTokens open(AuthConfig.Jwt config, InstantSource clock)
            throws ConfigException {
        JWSAlgorithm algorithm = JWSAlgorithm.parse(config.signMethod());
        JwtTokens tokens;
        try {
            Keys keys;
            if (JWSAlgorithm.Family.HMAC_SHA.contains(algorithm)) {
                keys = secret(config);
            } else if (JWSAlgorithm.Family.RSA.contains(algorithm)) {
                keys = rsa(config);
            } else if (JWSAlgorithm.Family.EC.contains(algorithm)) {
                keys = curve(config);
            } else if (algorithm.equals(JWSAlgorithm.EdDSA)) {
                keys = edwards(config);
            } else {
                throw new ConfigException(
                        FLAG + "sign-method " + config.signMethod()
                                + " is not supported: use an RS, PS, ES or HS"
                                + " method, such as RS256, or EdDSA");
            }
            tokens = new JwtTokens(algorithm, keys, config.ttl(), clock);
            tokens.checkPair();
        } catch (JOSEException | IllegalArgumentException unfit) {
            throw new ConfigException(
                    FLAG + "the key cannot be used with sign-method " + config.signMethod() + ": "
                            + unfit.getMessage());
        }
        return tokens;
    }

    private static Keys secret(AuthConfig.Jwt config) throws ConfigException, JOSEException {
        byte[] secret = read(config.privateKey()
                .orElseThrow(() -> new ConfigException(
                        FLAG + "HMAC needs a priv-key file that contains the shared secret")))
                .getBytes(StandardCharsets.ISO_8859_1);
        if (secret.length == 0) {
            throw new ConfigException(FLAG + "the secret in priv-key is empty");
        }
        // HMAC itself pads a short secret with zeros (RFC 2104, 2). The library accepts it only if it is already padded.
        secret = Arrays.copyOf(secret, Math.max(secret.length, SECRET_BYTES_MIN));
        return new Keys(new MACVerifier(secret), Optional.of(new MACSigner(secret)));
    }

    private static Keys rsa(AuthConfig.Jwt config) throws ConfigException {
        Optional<PrivateKey> signing = signing(config);
        if (checking(config) instanceof RSAPublicKey key) {
            return new Keys(new RSASSAVerifier(key), signing.map(RSASSASigner::new));
        }
        throw new ConfigException(
                FLAG + "pub-key or priv-key has the wrong key type for sign-method "
                        + config.signMethod());
    }

    private static Keys curve(AuthConfig.Jwt config) throws ConfigException, JOSEException {
        Optional<PrivateKey> signing = signing(config);
        if (checking(config) instanceof ECPublicKey key) {
            ECDSAVerifier verifier = new ECDSAVerifier(key);
            return signing.isPresent() && signing.get() instanceof ECPrivateKey own
                    ? new Keys(verifier, Optional.of(new ECDSASigner(own)))
                    : new Keys(verifier, Optional.empty());
        }
        throw new ConfigException(
                FLAG + "pub-key or priv-key has the wrong key type for sign-method "
                        + config.signMethod());
    }

    private static Keys edwards(AuthConfig.Jwt config) throws ConfigException {
        Optional<PrivateKey> signing = signing(config);
        if (checking(config) instanceof EdECPublicKey key) {
            return new Keys(new EdDsa.Verifier(key), signing.map(EdDsa.Signer::new));
        }
        throw new ConfigException(
                FLAG + "pub-key or priv-key has the wrong key type for sign-method "
                        + config.signMethod());
    }

    private static PublicKey checking(AuthConfig.Jwt config) throws ConfigException {
        Path file = config.publicKey().or(config::privateKey)
                .orElseThrow(() -> new ConfigException(FLAG + "jwt needs a pub-key or priv-key"));
        return JwtKeyFiles.publicKey(FLAG, file);
    }

    private static Optional<PrivateKey> signing(AuthConfig.Jwt config) throws ConfigException {
        if (config.privateKey().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(JwtKeyFiles.privateKey(FLAG, config.privateKey().get()));
    }

    private static String read(Path file) throws ConfigException {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (IOException unreadable) {
            throw new ConfigException(FLAG + "cannot read " + FileErrors.message(unreadable));
        }
    }

    private void checkPair() throws ConfigException, JOSEException {
        Optional<String> own = sign("", AuthState.NEW);
        if (own.isPresent() && claims(own.get()).isEmpty()) {
            throw new ConfigException(
                    FLAG + "pub-key and priv-key are not a pair: use the public key that matches"
                            + " the private key");
        }
    }

    /**
     * A token for {@code user}; empty if this member has no key to sign with.
     *
     * @param state the users and roles by which the password was checked
     */
    public Optional<String> give(String user, AuthState state) {
        try {
            return sign(user, state);
        } catch (JOSEException broken) {
            throw new IllegalStateException(
                    "failed to sign a JWT with the priv-key of --auth-token, although the"
                            + " key worked at startup; please report this bug",
                    broken);
        }
    }

    private Optional<String> sign(String user, AuthState state) throws JOSEException {
        if (keys.signer.isEmpty()) {
            return Optional.empty();
        }
        Instant expires = clock.instant().plus(ttl);
        SignedJWT token = new SignedJWT(new JWSHeader(algorithm),
                new JWTClaimsSet.Builder().claim("username", user)
                        .claim("revision", state.revision())
                        .claim(PASSWORD_ID, passwordId(user, state))
                        .expirationTime(Date.from(expires)).build());
        token.sign(keys.signer.get());
        return Optional.of(token.serialize());
    }

    @Override
    public Named resolve(String token, AuthState state) {
        return claims(token).<Named>map(claims -> {
            Object user = claims.getClaim("username");
            Object revision = claims.getClaim("revision");
            // A negative revision would stand for a member itself.
            return user instanceof String name && revision instanceof Number number
                    && number.longValue() >= 0
                            ? checked(new Caller(name, number.longValue()), claims, state)
                            : new Unknown();
        }).orElseGet(Unknown::new);
    }

    private static Named checked(Caller caller, JWTClaimsSet claims, AuthState state) {
        Object issuedFor = claims.getClaim(PASSWORD_ID);
        if (issuedFor == null) {
            // Another issuer's token does not show whether the password has changed since. That is too little proof for the role root.
            return caller.authRevision() < state.revision()
                    && state.hasRole(caller.user(), AuthState.ROOT)
                            ? new Unknown()
                            : new Known(caller);
        }
        if (issuedFor.equals(passwordId(caller.user(), state))) {
            return new Known(caller);
        }
        return caller.authRevision() > state.revision() ? new Later() : new Unknown();
    }

    /* The hash has a random salt, so its digest does not help to guess the password. */
    private static String passwordId(String user, AuthState state) {
        return state.user(user)
                .map(known -> SimpleTokens.digest(known.getPassword().toStringUtf8())).orElse("");
    }

    private Optional<JWTClaimsSet> claims(String token) {
        try {
            SignedJWT signed = SignedJWT.parse(token);
            // Otherwise, an attacker could choose the method: with HMAC, the public key would be the secret.
            if (!signed.getHeader().getAlgorithm().equals(algorithm)
                    || !signed.verify(keys.verifier)) {
                return Optional.empty();
            }
            JWTClaimsSet claims = signed.getJWTClaimsSet();
            Date expires = claims.getExpirationTime();
            Date begins = claims.getNotBeforeTime();
            Instant now = clock.instant();
            boolean counts = (expires == null || now.isBefore(expires.toInstant()))
                    && (begins == null || !now.isBefore(begins.toInstant()));
            return counts ? Optional.of(claims) : Optional.empty();
        } catch (ParseException | JOSEException | IllegalStateException _) {
            return Optional.empty();
        }
    }
}
