// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.jangada.api.auth.Permission;
import io.jangada.api.etcd.AuthDisableRequest;
import io.jangada.api.etcd.AuthEnableRequest;
import io.jangada.api.etcd.AuthGrpc;
import io.jangada.api.etcd.AuthGrpc.AuthBlockingStub;
import io.jangada.api.etcd.AuthRoleAddRequest;
import io.jangada.api.etcd.AuthRoleDeleteRequest;
import io.jangada.api.etcd.AuthRoleGrantPermissionRequest;
import io.jangada.api.etcd.AuthRoleRevokePermissionRequest;
import io.jangada.api.etcd.AuthUserAddRequest;
import io.jangada.api.etcd.AuthUserChangePasswordRequest;
import io.jangada.api.etcd.AuthUserDeleteRequest;
import io.jangada.api.etcd.AuthUserGrantRoleRequest;
import io.jangada.api.etcd.AuthUserRevokeRoleRequest;
import io.jangada.api.etcd.AuthenticateRequest;
import io.jangada.harness.LoggedProcess;
import io.jangada.network.tls.PeerTls;
import io.jangada.network.tls.TestAuthority;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Certificates, passwords and tokens with the real program, whose launcher and log take part. */
@Tag("thorough")
@Tag("program")
class CredentialsIT {
    private static final String PASSWORD = "first-password";

    /** The bundle exceeds the JDK's limits for the length of a chain, for a handshake message, and for a session ticket. */
    @Test
    void certificateFileMayEndWithALargeBundle(@TempDir Path folder) throws Exception {
        TestAuthority authority = new TestAuthority(folder, "authority");
        PeerTls client = authority.mutual("client");
        for (int i = 0; i < 600; i++) {
            Files.write(client.certificateFile(),
                    Files.readAllBytes(new TestAuthority(folder, "other" + i).file()),
                    StandardOpenOption.APPEND);
        }
        Transport tls = Transport.mutual(authority.mutual("member", "127.0.0.1"),
                authority.mutual("root"));
        try (Cluster cluster = new Cluster(tls, 1, folder.resolve("members")).start()) {
            cluster.awaitReady();

            assertThat(Program.jangada("put", "k", "v", "--command-timeout=60s",
                    "--dial-timeout=60s", "--endpoints=" + cluster.endpoints(),
                    "--cacert=" + authority.file(), "--cert=" + client.certificateFile(),
                    "--key=" + client.keyFile()).output()).isEqualTo("OK\n");
        }
    }

    @Test
    void eachChangeIsLoggedOnceAndNoSecretIs(@TempDir Path folder) throws Exception {
        Path secret = Files.writeString(folder.resolve("secret"), "the members' secret");
        try (Cluster cluster = new Cluster(1, folder.resolve("members"), "--bcrypt-cost=4",
                "--log-level=debug", "--auth-token=jwt,sign-method=HS256,priv-key=" + secret)
                .start()) {
            cluster.awaitReady();
            MemberProcess member = cluster.members().getFirst();
            AuthBlockingStub auth = AuthGrpc.newBlockingStub(member.channel());
            auth.userAdd(
                    AuthUserAddRequest.newBuilder().setName("root").setPassword(PASSWORD).build());
            auth.userGrantRole(
                    AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
            auth.authEnable(AuthEnableRequest.getDefaultInstance());
            String token = logIn(member, PASSWORD);

            assertThat(Program.jangada("get", "k", "--debug", "--command-timeout=60s",
                    "--dial-timeout=60s", "--user=root:" + PASSWORD,
                    "--endpoints=" + member.clientEndpoint()).output()).contains("READY")
                    .doesNotContain(PASSWORD, HexFormat.of().formatHex(PASSWORD.getBytes(US_ASCII)),
                            token.substring(0, token.indexOf('.')));

            changeEverything(with(member, token));
            member.awaitLogged("changed a password");
            member.kill();
            member.start();
            member.awaitLogged(LoggedProcess.READY);
            assertThatThrownBy(() -> disable(with(member, token)))
                    .hasMessageContaining("invalid auth token");
            disable(with(member, logIn(member, "second-password")));

            member.awaitLogged("disabled authentication");
            assertThat(member.logged()).doesNotContain(PASSWORD, "second-password", token)
                    .contains(
                            "\"msg\":\"replayed an earlier change\",\"change\":\"deleted a role\"");
            assertThat(changes(member)).isEqualTo(
                    """
                            "added a user","user-name":"root"}
                            "granted a role to a user","user-name":"root","user-roles":["root"],"added-role-name":"root"}
                            "enabled authentication"}
                            "added a user","user-name":"7"}
                            "created a role","role-name":"a\\n\\" b={}"}
                            "granted a role to a user","user-name":"7","user-roles":["root"],"added-role-name":"root"}
                            "revoked a role from a user","user-name":"7","old-user-roles":["root"],"new-user-roles":[],"revoked-role-name":"root"}
                            "granted/updated a permission to a user","user-name":"a\\n\\" b={}","permission-name":"READ","key":"k","range-end":""}
                            "revoked a permission on range","role-name":"a\\n\\" b={}","key":"k","range-end":""}
                            "deleted a role","role-name":"a\\n\\" b={}"}
                            "deleted a user","user-name":"7","user-roles":[]}
                            "changed a password of a user","user-name":"root","user-roles":["root"]}
                            "disabled authentication"}
                            """
                            .lines().toList());
        }
    }

    /* One JWT serves for all these calls. The second grant changes nothing, and the last call ends the token. */
    private static void changeEverything(AuthBlockingStub root) {
        String role = "a\n\" b={}";
        ByteString key = ByteString.copyFromUtf8("k");
        var grant = AuthUserGrantRoleRequest.newBuilder().setUser("7").setRole("root").build();
        root.userAdd(AuthUserAddRequest.newBuilder().setName("7").setPassword(PASSWORD).build());
        root.roleAdd(AuthRoleAddRequest.newBuilder().setName(role).build());
        root.userGrantRole(grant);
        root.userGrantRole(grant);
        root.userRevokeRole(
                AuthUserRevokeRoleRequest.newBuilder().setName("7").setRole("root").build());
        root.roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder().setName(role)
                .setPerm(Permission.newBuilder().setKey(key)).build());
        root.roleRevokePermission(
                AuthRoleRevokePermissionRequest.newBuilder().setRole(role).setKey(key).build());
        root.roleDelete(AuthRoleDeleteRequest.newBuilder().setRole(role).build());
        root.userDelete(AuthUserDeleteRequest.newBuilder().setName("7").build());
        root.userChangePassword(AuthUserChangePasswordRequest.newBuilder().setName("root")
                .setPassword("second-password").build());
    }

    private static void disable(AuthBlockingStub root) {
        root.authDisable(AuthDisableRequest.getDefaultInstance());
    }

    private static String logIn(MemberProcess member, String password) {
        return AuthGrpc.newBlockingStub(member.channel()).authenticate(
                AuthenticateRequest.newBuilder().setName("root").setPassword(password).build())
                .getToken();
    }

    private static AuthBlockingStub with(MemberProcess member, String token) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        return AuthGrpc.newBlockingStub(member.channel())
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private static List<String> changes(MemberProcess member) {
        return member.logged().lines()
                .filter(line -> line.contains("auth/AuthLog") && !line.contains("replayed"))
                .map(line -> line.replaceFirst(".*?\"msg\":", "")).toList();
    }
}
