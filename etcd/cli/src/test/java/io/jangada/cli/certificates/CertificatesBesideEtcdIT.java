// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.certificates;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.jangada.cli.Program;
import io.jangada.harness.LoggedProcess;
import io.jangada.harness.MemberUrls;
import io.jangada.network.tls.PeerTls;
import io.jangada.network.tls.TestAuthority;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Shows generated certificates to a member and to etcd, which must accept the same ones. {@code -Dseed} repeats a run. */
@Tag("thorough")
class CertificatesBesideEtcdIT {
    private static final int ROOTS = 40;
    private static final int VISITS = Integer.getInteger("visits", 600);
    private static final List<String> SERVER_NAMES = List.of("localhost", "stack_etcd", "_a.b-",
            "127.0.0.1", "a..b", "b\u00fccher.example", "a".repeat(70) + ".example");
    private static final List<String> SUBJECTS = List.of("CN=alice", "CN=Alice Smith",
            "CN=system:node:a,O=system:nodes", "CN=a.other.org", "CN=192.168.0.1", "O=team",
            "CN=alice,E=alice@other.org");

    private final long seed = Long.getLong("seed", new Random().nextLong());
    private final Random random = new Random(seed);
    private boolean hasNewGo;

    @Test
    void memberAcceptsWhatEtcdAccepts(@TempDir Path folder) throws Exception {
        assumeTrue(Program.isInstalled("etcd"), "needs etcd (Debian: etcd-server)");
        System.out.println("seed " + seed);
        hasNewGo = !Program.run(Map.of(), List.of("etcd", "--version")).output()
                .contains("Version: 3.4");
        List<Generated> roots = new ArrayList<>();
        for (int i = 0; i < ROOTS; i++) { // Pairs of them have one name, as a CA has after it got a new key.
            roots.add(Generated.of("CN=root" + i / 2, traitsOfCa(), null));
        }
        List<String> flags = tlsFlags(folder, roots);
        List<String> differences = new ArrayList<>();
        int acceptedCount = 0;
        try (var etcd = new LoggedProcess(folder.resolve("etcd.log"));
                var member = new LoggedProcess(folder.resolve("member.log"))) {
            int etcdPort = start(etcd, List.of("etcd"), folder.resolve("etcd"), flags);
            int port = start(member, List.of(Program.path(), "server"), folder.resolve("member"),
                    flags);
            for (int i = 0; i < VISITS; i++) {
                TlsVisit visit = new TlsVisit(chain(roots), any(SERVER_NAMES));
                boolean isAccepted = visit.isServed(etcdPort);
                acceptedCount += isAccepted ? 1 : 0;
                if (visit.isServed(port) != isAccepted) {
                    differences.add(
                            (isAccepted ? "only etcd accepts " : "only etcd refuses ") + visit);
                }
            }
        }
        System.out.println("etcd accepts " + acceptedCount + " of " + VISITS);
        assertThat(differences).as("seed " + seed).isEmpty();
        assertThat(acceptedCount).isBetween(VISITS / 10, VISITS * 9 / 10);
    }

    private List<Generated> chain(List<Generated> roots) throws Exception {
        Generated root = any(roots);
        Generated issuer = root;
        List<Generated> others = new ArrayList<>();
        for (int i = random.nextInt(3); i > 0; i--) {
            List<Trait> traits = traitsOfCa();
            maybeAdd(traits, 30, List.of(Trait.UNKNOWN_CRITICAL));
            // The JDK then checks the whole path, and applies name constraints to common names: see differences.md.
            if (others.isEmpty() && i == 1 && random.nextInt(10) == 0) {
                traits = new ArrayList<>(List.of(Trait.CA));
                maybeAdd(traits, 1, List.of(Trait.REQUIRES_POLICY));
            }
            issuer = Generated.of("CN=intermediate" + i, traits, issuer);
            others.add(issuer);
        }
        List<Trait> traits = new ArrayList<>();
        maybeAdd(traits, 2, Trait.COMMON);
        maybeAdd(traits, 30, List.of(Trait.UNKNOWN_CRITICAL, Trait.CA, Trait.RELATIVE_CRL));
        boolean hasCriticalName = random.nextInt(4) > 0 && maybeAdd(traits, 1, Trait.NAMES)
                && traits.getLast().extension().isCritical();
        Generated user = Generated.of(
                hasCriticalName && random.nextInt(8) == 0 ? "" : any(SUBJECTS),
                traits, issuer);
        switch (random.nextInt(10)) {
            case 0 -> others.add(root);
            case 1 -> others.add(any(roots));
            case 2 -> others.add(Generated.of("CN=intermediate1", List.of(Trait.CA), root));
            case 3 -> others.removeIf(_ -> random.nextBoolean());
            default -> {
            }
        }
        Collections.shuffle(others, random);
        others.addFirst(user);
        return others;
    }

    private List<Trait> traitsOfCa() {
        List<Trait> traits = new ArrayList<>(List.of(Trait.CA));
        maybeAdd(traits, 4, Trait.COMMON);
        maybeAdd(traits, 2, Trait.LIMITS);
        return traits;
    }

    /** Adds one of {@code choice} in one of {@code odds} calls, and returns whether it did. */
    private boolean maybeAdd(List<Trait> traits, int odds, List<Trait> choice) {
        Trait trait = any(choice);
        return random.nextInt(odds) == 0 && (hasNewGo || !trait.needsNewGo()) && traits.add(trait);
    }

    private <T> T any(List<T> choice) {
        return choice.get(random.nextInt(choice.size()));
    }

    private static List<String> tlsFlags(Path folder, List<Generated> roots) throws IOException {
        TestAuthority authority = new TestAuthority(folder, "own");
        PeerTls own = authority.mutual("member", "127.0.0.1");
        Path bundle = folder.resolve("bundle.pem");
        try (var out = new JcaPEMWriter(Files.newBufferedWriter(bundle))) {
            out.write(Files.readString(authority.file())); // etcd's gateway connects with the member's certificate.
            for (Generated root : roots) {
                out.write("# " + root.subject() + "\n");
                out.writeObject(root.certificate());
            }
        }
        return List.of("--cert-file=" + own.certificateFile(), "--key-file=" + own.keyFile(),
                "--client-cert-auth", "--trusted-ca-file=" + bundle);
    }

    private static int start(LoggedProcess process, List<String> program, Path dataDir,
            List<String> tlsFlags) throws IOException {
        MemberUrls free = MemberUrls.free("m");
        MemberUrls urls = new MemberUrls("m", "https://" + free.endpoint(), free.peerUrl());
        List<String> flags = urls.flags(dataDir, List.of(urls));
        flags.addAll(tlsFlags);
        process.start(program, flags).awaitReady();
        return URI.create(urls.clientUrl()).getPort();
    }
}
