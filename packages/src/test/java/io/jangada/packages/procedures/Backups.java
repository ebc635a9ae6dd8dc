// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages.procedures;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.harness.LoggedProcess;
import io.jangada.network.tls.TestAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.regex.Pattern;

/** Backs a release up, and restores it. The procedures with a claim continue with the release that the one above leaves. */
record Backups(Release release, Terminal terminal, Cluster cluster) {

    private static final String SECURED = "--set tls.clientSecret=tls,tls.peerSecret=tls,auth.rootSecret=root";
    private static final String CONTINUOUS = ",continuousBackup.claimName=backups";
    private static final String IN_BACKUP_POD = "kubectl exec deployment/jangada-continuous-backup -- ";
    /** It has the labels of the members' claims, and must outlive a restore all the same. */
    private static final String CLAIM = """
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata:
              name: backups
              labels: {app.kubernetes.io/name: jangada, app.kubernetes.io/instance: jangada}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
            """;
    private static final String S3_URL = "http://" + Nodes.TEST_ADDRESS + ":8333";
    private static final String S3_SERVER = """
            mkdir s3
            AWS_ACCESS_KEY_ID=key AWS_SECRET_ACCESS_KEY=secret exec weed server -dir=s3 -ip=%s -master.telemetry=false \
            -master.peers=none -volume.max=30 -volume.minFreeSpace=0 -filer.localSocket=filer.sock -s3 -s3.localSocket=s3.sock
            """
            .formatted(Nodes.TEST_ADDRESS);

    Backups(Release release) {
        this(release, release.terminal(), release.cluster());
    }

    void installWithTlsAndUsers(TestAuthority authority) throws Exception {
        release.createTlsSecret(authority);
        terminal.run(
                Page.block("generic root").replace("PASSWORD", Client.PASSWORD));
        Files.writeString(terminal.file("claim.yaml"), CLAIM);
        terminal.run("kubectl create -f claim.yaml");
        release.install(SECURED + CONTINUOUS);
        assertHasSnapshot();
        release.verify("install with TLS and a continuous backup", 3, "a");

        terminal.run("kubectl exec jangada-0 -- etcdctl user add root:" + Client.PASSWORD
                + Release.PATIENT);
        terminal.run("kubectl exec jangada-0 -- etcdctl auth enable" + Release.PATIENT);
        release.verify("run etcdctl without TLS flags, to enable authentication", 3, "a");

        release.upgrade("--set members=1");
        release.verify("remove members with TLS and users", 1, "a");
    }

    void scheduleSnapshots() throws Exception {
        String ending = "T000000Z_" + terminal.run(IN_BACKUP_POD + "jangada kubernetes-history"
                + Release.PATIENT).strip() + ".db";
        String oldest = "jangada_20200101" + ending;
        String foreign = "jangada-2_20200101" + ending;
        terminal.run(IN_BACKUP_POD
                + "touch /backups/{%s,%s,jangada_20200102%s}".formatted(oldest, foreign, ending));
        release.upgrade("--set 'backup.schedule=* * * * *,backup.claimName=backups,backup.keep=2'");
        // The controller makes up for a missed run at once, so the test need not wait for the full minute.
        terminal.run(
                "kubectl patch cronjob jangada-backup --subresource=status -p 'status: {lastScheduleTime: \"%s\"}'"
                        .formatted(Instant.now().minusSeconds(60)));
        terminal.awaitLog("app.kubernetes.io/name=jangada-backup", oldest);
        assertThat(terminal.run(IN_BACKUP_POD + "ls /backups")).contains(foreign)
                .doesNotContain(oldest);
        awaitBackup("/backups/jangada");
        release.verify("save scheduled snapshots, and delete the oldest", 1, "a");
    }

    /** The snapshot has at least {@code revision}. */
    void restoreTheNewestSnapshot(long revision) throws Exception {
        assertThat(release.restore(1, restoring() + SECURED + ",restore.file=missing.db", revision))
                .contains("failed pre-install");
        assertThat(terminal.run(1, Release.UPGRADE + "--install --set restore.file="))
                .contains("an upgrade cannot repeat a failed restore");
        assertThat(cluster.pods()).isEmpty();

        release.restore(0, restoring() + SECURED + CONTINUOUS + Release.WAIT, revision);
        release.verify("restore the newest snapshot to three members, after a failed restore", 3,
                "a");
        assertThat(cluster.checkedRevision()).isGreaterThan(1_000_000_000);
        assertThat(terminal.run(IN_BACKUP_POD + "ls -R /backups/jangada"))
                .containsPattern("(?s)chain-\\d+002:.*\\.manifest\\.gz");
    }

    void restoreAnEarlierChain(long revision) throws Exception {
        assertThat(release.restore(1, restoring() + SECURED + ",restore.at=latest", revision))
                .contains("failed pre-install", "--chain");

        release.restore(0,
                restoring() + SECURED + ",members=1,restore.directory=jangada,restore.at="
                        + revision
                        + ",'restore.flags={--chain=1,--keep-revisions,--bump-revision=1000,--mark-compacted}'",
                revision);
        release.verify("restore a revision of a continuous backup's earlier chain", 1, "a");
        assertThat(cluster.revisionAfter(revision)).isEqualTo(revision + 1001);
    }

    void backUpAndRestoreWithS3() throws Exception {
        try (LoggedProcess server = terminal.start(S3_SERVER)) {
            server.says("Start Seaweed S3 API Server");
            terminal.run(
                    "curl -fsS --noproxy '*' --retry 5 --retry-all-errors --aws-sigv4 aws:amz:us-east-1:s3 -u key:secret -X PUT "
                            + S3_URL + "/backups");
            terminal.run("kubectl create secret generic s3"
                    + " --from-literal=AWS_{ACCESS_KEY_ID=key,SECRET_ACCESS_KEY=secret,EC2_METADATA_DISABLED=true}");
            String values = "--set members=1,s3.region=us-east-1,s3.credentialsSecret=s3,s3.endpoint="
                    + S3_URL;
            release.install(values + ",continuousBackup.s3Url=s3://backups/orders");
            assertHasSnapshot();
            release.verify("back up to S3", 1, "a");
            awaitBackup("s3://backups/orders");

            release.restore(0, restoring() + values
                    + ",restore.claimName=,restore.s3Url=s3://backups/orders,restore.at=latest",
                    cluster.checkedRevision());
            release.verify("restore from S3", 1, "a");
        }
    }

    /** Helm has waited for it. */
    private void assertHasSnapshot() throws IOException {
        assertThat(terminal.run("kubectl logs deployment/jangada-continuous-backup"))
                .contains("saved a snapshot");
    }

    /** Waits until the continuous backup has all checked writes. */
    private void awaitBackup(String destination) throws Exception {
        terminal.await("the continuous backup", () -> Pattern.compile(" to (\\d+),")
                .matcher(terminal.run(IN_BACKUP_POD + "jangada backup list " + destination))
                .results()
                .anyMatch(last -> Long.parseLong(last.group(1)) >= cluster.checkedRevision()));
    }

    private static String restoring() throws IOException {
        return Page.block("restore.claimName=backups");
    }
}
