// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.reader;

import com.google.protobuf.ByteString;
import io.jangada.api.mvcc.KeyValue;
import java.util.List;
import java.util.regex.Pattern;

/** Recognizes the Events of Kubernetes. Their leases only make them expire, and nobody renews those leases. Stateless. */
public final class KubernetesEvents {
    private static final Pattern KEY = Pattern.compile(".*/events/[^/]+/[^/]+");
    /** How the API server begins a value: in protobuf, encrypted, or in JSON. */
    private static final List<String> PREFIXES = List.of("k8s\0", "k8s:enc:",
            "{\"kind\":\"Event\"");

    private KubernetesEvents() {}

    /** Whether an Event can have this key. */
    public static boolean isKey(ByteString key) {
        return KEY.matcher(key.toStringUtf8()).matches();
    }

    /** Whether {@code stored} is an Event. */
    public static boolean isEvent(KeyValue stored) {
        return isKey(stored.getKey()) && PREFIXES.stream().map(ByteString::copyFromUtf8)
                .anyMatch(stored.getValue()::startsWith);
    }
}
