// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import static java.util.Objects.requireNonNullElse;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.jangada.server.internal.text.CaBundle;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/** Calls the API server of Kubernetes from a pod, as the pod's service account. Immutable; each call blocks. */
final class ApiServer {
    private static final int TIMEOUT_MILLIS = 10_000;

    private final String url;
    private final Path account;
    private final SSLSocketFactory sockets;

    /** {@code account} is the directory with the files {@code token} and {@code ca.crt}. */
    ApiServer(String address, Path account) throws IOException {
        this.url = "https://" + address;
        this.account = account;
        this.sockets = trusting(account.resolve("ca.crt"));
    }

    private static SSLSocketFactory trusting(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
            authorities.load(null, null);
            for (Certificate one : CaBundle.parse(in.readAllBytes())) {
                authorities.setCertificateEntry(Integer.toString(authorities.size()), one);
            }
            var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(authorities);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context.getSocketFactory();
        } catch (IOException | GeneralSecurityException failed) {
            throw new IOException(
                    "cannot read the CA certificate of the Kubernetes API server: "
                            + failed.getMessage(),
                    failed);
        }
    }

    Fields get(String path) throws IOException {
        return answer(open("GET", path));
    }

    /** Whether the server says that there is no object at {@code path}. */
    boolean lacks(String path) throws IOException {
        HttpURLConnection call = open("GET", path);
        try {
            return call.getResponseCode() == HttpURLConnection.HTTP_NOT_FOUND;
        } finally {
            call.disconnect();
        }
    }

    /** Sends {@code body} as JSON. Throws with the server's words if it refuses. */
    void send(String method, String path, Object body) throws IOException {
        HttpURLConnection call = open(method, path);
        call.setRequestProperty("Content-Type", "application/json");
        call.setDoOutput(true);
        try (OutputStream out = call.getOutputStream()) {
            out.write(new Gson().toJson(body).getBytes(StandardCharsets.UTF_8));
        }
        Fields _ = answer(call);
    }

    private HttpURLConnection open(String method, String path) throws IOException {
        var call = (HttpsURLConnection) URI.create(url + path).toURL()
                .openConnection(Proxy.NO_PROXY);
        call.setSSLSocketFactory(sockets);
        call.setConnectTimeout(TIMEOUT_MILLIS);
        call.setReadTimeout(TIMEOUT_MILLIS);
        call.setRequestMethod(method);
        call.setRequestProperty("Accept", "application/json");
        call.setRequestProperty("User-Agent", "jangada-rollout");
        // The kubelet renews the token while the pod runs.
        call.setRequestProperty("Authorization",
                "Bearer " + Files.readString(account.resolve("token")).strip());
        return call;
    }

    private static Fields answer(HttpURLConnection call) throws IOException {
        int status = call.getResponseCode();
        boolean isRefused = status / 100 != 2;
        String answered = "the Kubernetes API server responded to " + call.getRequestMethod() + " "
                + call.getURL().getPath() + " with status " + status;
        try (InputStream in = isRefused
                ? requireNonNullElse(call.getErrorStream(), InputStream.nullInputStream())
                : call.getInputStream()) {
            var body = new Fields(
                    JsonParser.parseString(new String(in.readAllBytes(), StandardCharsets.UTF_8)));
            if (isRefused) {
                throw new IOException(answered + ": " + body.text("message"));
            }
            return body;
        } catch (JsonParseException malformed) {
            throw new IOException(answered + ", but the body is not JSON", malformed);
        }
    }
}
