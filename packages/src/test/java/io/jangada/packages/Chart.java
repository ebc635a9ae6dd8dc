// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import io.kubernetes.client.openapi.models.V1ConfigMap;
import io.kubernetes.client.openapi.models.V1CronJob;
import io.kubernetes.client.openapi.models.V1Deployment;
import io.kubernetes.client.openapi.models.V1Job;
import io.kubernetes.client.openapi.models.V1PodDisruptionBudget;
import io.kubernetes.client.openapi.models.V1Role;
import io.kubernetes.client.openapi.models.V1RoleBinding;
import io.kubernetes.client.openapi.models.V1Service;
import io.kubernetes.client.openapi.models.V1ServiceAccount;
import io.kubernetes.client.openapi.models.V1StatefulSet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.yaml.snakeyaml.Yaml;

/** The built Helm chart, as the release {@code jangada} in the namespace {@code default}. */
final class Chart {
    private Chart() {}

    static String[] command(String... settings) {
        List<String> command = new ArrayList<>(
                List.of("helm", "template", "jangada", Built.file(".tgz").toString(),
                        "--namespace=default"));
        for (String setting : settings) {
            command.add("--set=" + setting);
        }
        return command.toArray(new String[0]);
    }

    static String yaml(String... settings) throws IOException, InterruptedException {
        return Programs.run(command(settings));
    }

    /** The objects of {@code yaml}. Throws for a field that Kubernetes does not know, or misses. */
    static List<Object> objects(String yaml) throws IOException {
        List<Object> objects = new ArrayList<>();
        for (Object document : new Yaml().loadAll(yaml)) {
            JsonObject json = new Gson().toJsonTree(document).getAsJsonObject();
            objects.add(switch (json.get("apiVersion").getAsString() + " "
                    + json.get("kind").getAsString()) {
                case "v1 Service" -> V1Service.fromJson(json.toString());
                case "v1 ConfigMap" -> V1ConfigMap.fromJson(json.toString());
                case "v1 ServiceAccount" -> V1ServiceAccount.fromJson(json.toString());
                case "rbac.authorization.k8s.io/v1 Role" -> V1Role.fromJson(json.toString());
                case "rbac.authorization.k8s.io/v1 RoleBinding" ->
                    V1RoleBinding.fromJson(json.toString());
                case "batch/v1 Job" -> V1Job.fromJson(json.toString());
                case "batch/v1 CronJob" -> V1CronJob.fromJson(json.toString());
                case "apps/v1 Deployment" -> V1Deployment.fromJson(json.toString());
                case "apps/v1 StatefulSet" -> V1StatefulSet.fromJson(json.toString());
                case "policy/v1 PodDisruptionBudget" ->
                    V1PodDisruptionBudget.fromJson(json.toString());
                default -> throw new AssertionError("unexpected: " + json);
            });
        }
        return objects;
    }

    static <T> T first(Class<T> kind, String yaml) throws IOException {
        return objects(yaml).stream().filter(kind::isInstance).map(kind::cast).findFirst()
                .orElseThrow();
    }
}
