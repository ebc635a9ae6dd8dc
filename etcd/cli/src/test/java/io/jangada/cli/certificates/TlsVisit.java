// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.certificates;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.StandardConstants;
import javax.net.ssl.X509KeyManager;

/** A client that shows {@code chain} as it is, and asks for any {@code serverName}. */
record TlsVisit(List<Generated> chain, String serverName) implements X509KeyManager {
    private static final String[] ALIASES = {"own"};

    /** Whether the member at {@code port} answers an HTTP request. */
    boolean isServed(int port) throws GeneralSecurityException, IOException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(new KeyManager[]{this},
                InsecureTrustManagerFactory.INSTANCE.getTrustManagers(),
                null);
        try (SSLSocket socket = (SSLSocket) context.getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), port)) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setServerNames(List.of(new SNIServerName(StandardConstants.SNI_HOST_NAME,
                    serverName.getBytes(StandardCharsets.UTF_8)) {}));
            socket.setSSLParameters(parameters);
            socket.setSoTimeout(60_000);
            return answers(socket);
        }
    }

    private static boolean answers(SSLSocket socket) throws SocketTimeoutException {
        try {
            socket.getOutputStream().write("GET /version HTTP/1.1\r\nHost: localhost\r\n\r\n"
                    .getBytes(StandardCharsets.US_ASCII));
            return socket.getInputStream().read() == 'H';
        } catch (SocketTimeoutException hung) {
            throw hung;
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return ALIASES[0];
    }

    @Override
    public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return ALIASES[0];
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
        return ALIASES.clone();
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        return ALIASES.clone();
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return chain.stream().map(Generated::certificate).toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return chain.getFirst().pair().getPrivate();
    }

    @Override
    public String toString() {
        return chain.getFirst().story() + ", sent as "
                + chain.stream().map(Generated::subject).toList() + " to " + serverName;
    }
}
