// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.reader;

import com.google.protobuf.ByteString;
import io.jangada.api.mvcc.KeyValue;
import java.util.regex.Pattern;

/** Recognizes the Events of Kubernetes. Their leases only make them expire, and nobody renews those leases. Stateless. */
public final class KubernetesEvents {
    private static final Pattern KEY = Pattern.compile(".*/events/[^/]+/[^/]+");

    private KubernetesEvents() {}

    /** Whether an Event can have this key. */
    public static boolean isKey(ByteString key) {
        return KEY.matcher(key.toStringUtf8()).matches();
    }

    /** Whether {@code stored} is an Event. Protobuf and encrypted values both begin with "k8s". */
    public static boolean isEvent(KeyValue stored) {
        ByteString value = stored.getValue();
        return isKey(stored.getKey()) && (value.startsWith(ByteString.copyFromUtf8("k8s"))
                || value.startsWith(ByteString.copyFromUtf8("{\"kind\":\"Event\"")));
    }
}
