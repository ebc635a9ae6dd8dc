// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.jangada.server.config.FlagArguments;
import io.jangada.server.config.FlagValues;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerFlags;
import io.kubernetes.client.openapi.models.V1ConfigMap;
import io.kubernetes.client.openapi.models.V1CronJob;
import io.kubernetes.client.openapi.models.V1Deployment;
import io.kubernetes.client.openapi.models.V1Job;
import io.kubernetes.client.openapi.models.V1JobTemplateSpec;
import io.kubernetes.client.openapi.models.V1PodDisruptionBudget;
import io.kubernetes.client.openapi.models.V1StatefulSet;
import io.kubernetes.client.openapi.models.V1Volume;
import io.kubernetes.client.openapi.models.V1VolumeMount;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The Helm chart and the manifests, without a Kubernetes. Needs {@code helm}. */
@Tag("thorough")
@Tag("packages")
@Tag("gate")
@Timeout(600)
class ChartIT {
    @Test
    void theManifestsAreTheChartWithItsDefaults() throws Exception {
        Programs.run("helm", "lint", "--strict", Built.file(".tgz").toString());
        String manifests = Files.readString(Path.of("kubernetes/jangada.yaml"));
        assertThat(manifests).contains("image: \"jangada:" + Built.VERSION + "\"\n");
        assertThat(Chart.objects(manifests)).as("without the last object, the shrink job")
                .hasSize(12)
                .isEqualTo(Chart
                        .objects(Chart.yaml().replaceFirst("(?s)---\\n[^\\n]*shrink.yaml.*", "")));
    }

    @Test
    void theSchemaFindsAMisspelledField() throws Exception {
        String misspelled = Chart.yaml().replace("readinessProbe", "readynessProbe");
        assertThatThrownBy(() -> Chart.objects(misspelled)).hasMessageContaining("readynessProbe");
    }

    @Test
    void allValuesTogetherMakeValidObjectsAndFlags() throws Exception {
        String yaml = Chart.yaml("members=5", "tls.clientSecret=c", "tls.peerSecret=p",
                "storage.className=fast",
                "flags={--auto-compaction-retention=1h}", "nodeSelector.disk=ssd",
                "tolerations[0].key=etcd", "auth.rootSecret=root", "backup.schedule=@daily",
                "backup.claimName=b",
                "image.pullSecrets[0].name=login");
        var pod = requireNonNull(requireNonNull(Chart.first(V1StatefulSet.class, yaml).getSpec())
                .getTemplate().getSpec());
        FlagValues flags = FlagValues
                .of(FlagArguments.parse(requireNonNull(pod.getContainers().getFirst().getArgs())
                        .stream().map(argument -> argument.replace("$(POD_NAME)", "jangada-4"))
                        .toList()), requireNonNull(Chart.first(V1ConfigMap.class, yaml).getData()));
        ServerConfig config = ServerFlags.config(flags);
        config.checkFirstStart();
        assertThat(config.initialCluster()).hasSize(5);
        assertThat(flags.notes()).isEmpty();
        assertThat(config.tlsNotes()).isEmpty();
        assertThat(requireNonNull(
                requireNonNull(Chart.first(V1PodDisruptionBudget.class, yaml).getSpec())
                        .getMinAvailable())
                .getIntValue()).isEqualTo(3);
        assertThat(Programs.run(1, Chart.command("members=4"))).contains("members");
    }

    @Test
    void theScheduledSnapshotCanChooseAmongAllMembers() throws Exception {
        String job = Chart
                .first(V1CronJob.class, Chart.yaml("backup.claimName=b", "backup.schedule=@daily"))
                .toString();

        assertThat(job).contains("http://jangada.default.svc", ",http://jangada-0.",
                ",http://jangada-2.");
    }

    @Test
    void theContinuousBackupReachesAllMembersAndS3AndIsNoMember() throws Exception {
        String yaml = Chart.yaml("tls.clientSecret=c", "tls.allowOpenPeerPort=true",
                "continuousBackup.s3Url=s3://b/p",
                "continuousBackup.flags={--keep=30d}", "s3.endpoint=https://store", "s3.region=r",
                "s3.addressingStyle=virtual", "s3.sse=aws:kms", "s3.kmsKeyId=k",
                "s3.stsEndpoint=https://sts",
                "s3.caSecret=ca", "s3.credentialsSecret=keys", "s3.serviceAccountName=account");
        var template = requireNonNull(Chart.first(V1Deployment.class, yaml).getSpec())
                .getTemplate();
        var pod = requireNonNull(template.getSpec());
        var container = pod.getContainers().getFirst();

        assertThat(requireNonNull(template.getMetadata()).getLabels())
                .containsEntry("app.kubernetes.io/name", "jangada-continuous-backup");
        assertThat(container.getArgs()).containsExactly("s3://b/p",
                "--metrics-address=0.0.0.0:2381", "--keep=30d");
        assertThat(container.getEnv()).map(one -> one.getName() + "=" + one.getValue()).contains(
                "ETCDCTL_ENDPOINTS=https://jangada-0.%1$s,https://jangada-1.%1$s,https://jangada-2.%1$s"
                        .formatted("jangada-members.default.svc.cluster.local:2379"),
                "JANGADA_S3_ENDPOINT=https://store", "JANGADA_S3_REGION=r",
                "JANGADA_S3_ADDRESSING_STYLE=virtual", "JANGADA_S3_SSE=aws:kms",
                "JANGADA_S3_KMS_KEY_ID=k", "AWS_ENDPOINT_URL_STS=https://sts",
                "JANGADA_S3_CACERT=/etc/jangada/s3/ca.crt");
        assertThat(container.getEnvFrom()).extracting("secretRef.name").containsExactly("keys");
        assertThat(pod.getServiceAccountName()).isEqualTo("account");
        assertThat(container.getVolumeMounts()).map(V1VolumeMount::getName).containsExactly("tmp",
                "client", "s3");
        assertThat(pod.getVolumes()).map(V1Volume::getName).containsExactly("tmp", "client", "s3");
    }

    @Test
    void anExistingReleaseWithAnOpenPeerPortCanBeUpgraded() throws Exception {
        assertThat(Programs.run("helm", "template", Built.file(".tgz").toString(), "--is-upgrade",
                "--set=tls.clientSecret=c,auth.rootSecret=root,tls.allowOpenPeerPort=null"))
                .contains("--client-cert-auth");
    }

    @Test
    void onlyTheRolloutJobWaitsForTheContinuousBackup() throws Exception {
        String yaml = Chart.yaml("continuousBackup.claimName=c");

        assertThat(yaml).containsOnlyOnce("--continuous-backup=").contains("[deployments]");
        assertThat(Chart.first(V1Job.class, yaml).toString()).contains("jangada-rollout",
                "--continuous-backup=jangada-continuous-backup");
    }

    @Test
    void eachPodGetsTheLabelsAndAnnotationsOfItsKind() throws Exception {
        String yaml = Chart.yaml("podLabels.mesh=on", "podAnnotations.note=stays",
                "jobPodLabels.mesh=off", "jobPodAnnotations.note=ends", "backup.claimName=b",
                "backup.schedule=@daily", "continuousBackup.claimName=c");

        assertThat(Chart.objects(yaml))
                .filteredOn(one -> one instanceof V1StatefulSet || one instanceof V1Deployment)
                .extracting("spec.template.metadata.labels.mesh",
                        "spec.template.metadata.annotations.note")
                .hasSize(2).containsOnly(tuple("on", "stays"));
        assertThat(Chart.objects(yaml))
                .map(one -> one instanceof V1CronJob job
                        ? requireNonNull(job.getSpec()).getJobTemplate()
                        : one)
                .filteredOn(one -> one instanceof V1Job || one instanceof V1JobTemplateSpec)
                .extracting("spec.template.metadata.labels.mesh",
                        "spec.template.metadata.annotations.note")
                .hasSize(3).containsOnly(tuple("off", "ends"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            TLS: {clientSecret: mine}            | TLS
            tls: {clientsecret: mine}            | clientsecret
            tls: {peerSecret: true}              | peerSecret
            tls: {peerSecret: "a b"}             | peerSecret
            tls: {clientSecret: mine}            | need tls.peerSecret
            auth: {rootSecret: root}             | need tls.peerSecret
            image: {tag: 1.10}                   | tag
            image: {tag: 1.0}                    | image.tag was read as the number 1
            image: {pullSecrets: [login]}        | pullSecrets
            storage: {size: 8GB}                 | 8GB
            resources: {limit: {memory: 1Gi}}    | limit
            ports: {peers: 3000}                 | peers
            ports: {peer: 2379}                  | ports.metrics must differ
            backup: {keep: 0}                    | keep
            backup: {schedule: "@daily"}         | needs backup.claimName
            restore: {file: x.db}                | need restore.claimName
            restore: {claimName: missing}        | no such claim
            continuousBackup: {volume: b}                     | volume
            continuousBackup: {s3Url: bucket/orders}          | s3Url
            continuousBackup: {s3Url: "s3://b", claimName: b} | not both
            continuousBackup: {flags: [--keep=1d]}            | needs continuousBackup.claimName
            s3: {credentialsSecret: keys}                     | need continuousBackup.s3Url
            podLabels: {app.kubernetes.io/name: etcd}         | podLabels has "app.kubernetes.io/name"
            jobPodLabels: {app.kubernetes.io/instance: a}     | jobPodLabels has "app.kubernetes.io/instance"
            jobPodAnnotations: {inject: false}                | inject
            flags: [--force-new-cluster]                      | restore.fromMember
            flags: [--force-new-cluster=TRUE]                 | restore.fromMember
            flags: [--name=m1]                                | remove the flag
            flags: [--initial-cluster-state=new]              | remove the flag
            flags: [--config-file=/etc/etcd.yaml]             | remove the flag
            flags: [--discovery-srv=example.test]             | remove the flag
            restore: {fromMember: 0}                          | no claim data-release-name-0
            restore: {fromMember: 3}                          | must be below members, which is 3
            restore: {fromMember: 1, claimName: b}            | not both
            restore: {at: 10m}                                | restore.at needs
            restore: {at: 0, claimName: b}                    | minimum
            restore: {at: 10m, file: x.db, claimName: b}      | not both
            restore: {s3Url: "s3://b"}                        | need restore.at
            restore: {s3Url: "s3://b", at: 5, directory: d}   | restore.directory needs
            restore: {s3Url: "s3://b", at: 5}                 | with access to the cluster
            """)
    void aWrongValueIsRefusedByName(String values, String named, @TempDir Path folder)
            throws Exception {
        Path file = Files.writeString(folder.resolve("values.yaml"), values);
        assertThat(Programs.run(1, "helm", "template", Built.file(".tgz").toString(),
                "--values=" + file)).contains(named);
    }

    @Test
    void namesAndTagsThatLookLikeNumbersStayText() throws Exception {
        String yaml = Programs.run("helm", "template", "no", Built.file(".tgz").toString(),
                "--namespace=007",
                "--set-string=image.tag=1.10,storage.className=007,tls.clientSecret=007,tls.peerSecret=007",
                "--set-string=auth.rootSecret=007,continuousBackup.claimName=007,backup.claimName=007,backup.schedule=@daily");
        assertThat(yaml).contains("\"jangada:1.10\"", "\"007\"", "\"no\"")
                .doesNotContainPattern("[ \\[](007|no)[\\n,}\\]]");
        assertThat(Chart.yaml("image.tag=20261227")).contains("\"jangada:20261227\"");
    }

    @Test
    void theJobsOfTheLongestReleaseHaveNamesThatKubernetesAllows() throws Exception {
        String yaml = Programs.run("helm", "template", "x".repeat(52),
                Built.file(".tgz").toString(),
                "--set=continuousBackup.claimName=c,backup.claimName=b,backup.schedule=@daily");
        assertThat(requireNonNull(Chart.first(V1Job.class, yaml).getMetadata()).getName())
                .hasSizeLessThanOrEqualTo(63);
        assertThat(requireNonNull(Chart.first(V1CronJob.class, yaml).getMetadata()).getName())
                .hasSizeLessThanOrEqualTo(52);
        assertThat(requireNonNull(Chart.first(V1Deployment.class, yaml).getMetadata()).getName())
                .as("also the name of a service").hasSizeLessThanOrEqualTo(63);
    }

    @Test
    void openShiftChoosesTheUserUnlessTheValuesDo() throws Exception {
        String openShift = "--api-versions=security.openshift.io/v1";
        String chart = Built.file(".tgz").toString();
        assertThat(Programs.run("helm", "template", chart, openShift,
                "--set=continuousBackup.claimName=c,backup.claimName=b,backup.schedule=@daily"))
                .contains("runAsNonRoot: true")
                .doesNotContain("runAsUser:", "runAsGroup:", "fsGroup:");
        assertThat(Programs.run("helm", "template", chart, openShift,
                "--set-json=runAsUser=1000680000"))
                .contains("runAsUser: 1000680000\n", "fsGroup: 1000680000\n");
    }
}
