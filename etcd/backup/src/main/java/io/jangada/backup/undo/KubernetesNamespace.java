// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.undo;

import com.google.protobuf.ByteString;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.toolclient.output.ByteText;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import io.jangada.toolclient.reader.Range;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The keys of one Kubernetes namespace. Immutable.
 *
 * <p>An object's key is {@code PREFIX/RESOURCE/NAMESPACE/NAME}, without the namespace if it is cluster-scoped. RESOURCE has two parts for
 * custom resources, whose group always has a dot, and for {@code services/specs} and {@code services/endpoints} (Kubernetes:
 * SpecialDefaultResourcePrefixes, CRDRESTOptionsGetter).
 */
public final class KubernetesNamespace {
    private static final Pattern DNS_LABEL = Pattern.compile("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?");

    private final Range range;
    private final ByteString objectKey;
    private final Pattern content;

    /**
     * Selects the namespace {@code name} under the API server's {@code --etcd-prefix}.
     *
     * @throws CommandFailure if no namespace can have this name
     */
    public KubernetesNamespace(String prefix, String name) {
        if (!DNS_LABEL.matcher(name).matches()) {
            throw CommandFailure.badArguments("--kubernetes-namespace " + GoText.quoted(name)
                    + " is not a valid namespace name: use 1 to 63 lowercase letters, digits and hyphens, with no"
                    + " hyphen at either end");
        }
        String root = prefix.replaceFirst("/$", "");
        range = new Range(ByteText.encode(root + "/"), ByteText.encode(root + "0"));
        objectKey = ByteText.encode(root + "/namespaces/" + name);
        String twoParts = "(?:services|[^/.]*\\.[^/]*)/";
        content = Pattern
                .compile("(?:" + twoParts + "|(?!" + twoParts + "))[^/]+/" + name + "/[^/]+");
    }

    /** All keys of the API server. */
    Range range() {
        return range;
    }

    /** The key of the Namespace object. */
    ByteString objectKey() {
        return objectKey;
    }

    boolean contains(ByteString key) {
        return key.equals(objectKey) || (range.contains(key)
                && content.matcher(key.substring(range.key().size()).toStringUtf8()).matches());
    }

    boolean isTerminating(LiveKeys cluster) {
        KeyValue now = cluster.current(List.of(KeyValue.newBuilder().setKey(objectKey).build()))
                .getFirst();
        return new KubernetesObject(now.getValue()).isTerminating();
    }

    /** Refuses while Kubernetes would delete the restored objects again. */
    void requireNotTerminating(LiveKeys cluster) {
        if (isTerminating(cluster)) {
            throw CommandFailure.error("nothing was written: the namespace is still terminating."
                    + " Stop kube-controller-manager, and rerun the command with --overwrite");
        }
    }

    /** The Namespace object among {@code keys}. */
    Optional<KeyValue> objectIn(KeyFile keys) {
        List<KeyValue> found = new ArrayList<>();
        keys.forEach(key -> {
            if (key.getKey().equals(objectKey)) {
                found.add(key);
            }
        });
        return found.stream().findFirst();
    }
}
