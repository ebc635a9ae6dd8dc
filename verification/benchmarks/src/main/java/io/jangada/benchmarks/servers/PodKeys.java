// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import com.google.protobuf.ByteString;
import java.util.HexFormat;
import java.util.SplittableRandom;

/** Keys with names like those of Kubernetes' pods. Stateless. */
public final class PodKeys {
    /** All keys begin with this prefix. */
    public static final ByteString PREFIX = ByteString.copyFromUtf8("/registry/pods/");
    /** The end of the range that holds all keys. */
    public static final ByteString END = ByteString.copyFromUtf8("/registry/pods0");

    private static final int PODS_PER_NAMESPACE = 500;
    private static final int PODS_PER_DEPLOYMENT = 10;

    private PodKeys() {}

    /** The key of a pod, from number 0 on. The keys have the order of their numbers. */
    public static ByteString of(int number) {
        return PREFIX.concat(ByteString.copyFromUtf8("team-" + hex(number / PODS_PER_NAMESPACE, 6)
                + "/service-" + hex(number % PODS_PER_NAMESPACE / PODS_PER_DEPLOYMENT, 2)
                + "-" + hex(hash(number / PODS_PER_DEPLOYMENT), 10)
                + "-" + number % PODS_PER_DEPLOYMENT + hex(hash(number), 4)));
    }

    private static long hash(int number) {
        return new SplittableRandom(number).nextLong();
    }

    private static String hex(long number, int digits) {
        return HexFormat.of().toHexDigits(number, digits);
    }
}
