// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.discovery;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.server.config.RegistryConfig;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Another etcd, where the members of a new cluster register and find each other (etcd: server/etcdserver/api/v3discovery). An operator has
 * put the size of the cluster into {@code /_etcd/registry/TOKEN/_config/size}. Each member puts its name and peer URLs into
 * {@code members/ID} below the same prefix. The members whose keys were created first form the cluster; further ones are refused.
 *
 * <p>If a member is stopped before all others have registered, it finds its own registration again later.
 */
public final class Registry {
    private static final Logger LOGGER = LoggerFactory.getLogger(Registry.class);
    private static final String PREFIX = "/_etcd/registry/";
    private static final int DOUBLINGS_MAX = 8;

    private final RegistryConfig config;
    private final Pause pause;
    private int failures;

    /** Waits between two attempts. */
    interface Pause {
        void seconds(long seconds) throws InterruptedException;
    }

    /** An action that may be repeated. */
    private interface Attempt<T> {
        T run() throws DiscoveryException, InterruptedException;
    }

    /** The registry in {@code config}. Does not connect yet. */
    public Registry(RegistryConfig config) {
        this(config, Registry::waitFor);
    }

    Registry(RegistryConfig config, Pause pause) {
        this.config = config;
        this.pause = pause;
    }

    /**
     * Registers a member, and waits until all members have registered. Repeats this as long as the registry is unreachable.
     *
     * @param memberId the member's ID; the registry's token is also the cluster's
     * @param entry {@code name=url}, or {@code name=url1,name=url2}
     * @return all members, in the form of {@code --initial-cluster}
     * @throws DiscoveryException if the cluster is already complete or has no size, or the registry refuses the user
     */
    public String join(long memberId, String entry) throws DiscoveryException {
        String key = key(memberId);
        try (RegistryClient client = new RegistryClient(config)) {
            requirePlace(read(client), key);
            attempt("register this member", () -> {
                client.put(key, entry);
                return true;
            });
            LOGGER.info("registered this member with the discovery service key={} value={}", key,
                    entry);
            Entries entries = read(client);
            requirePlace(entries, key);
            while (!entries.isComplete()) {
                LOGGER.info(
                        "waiting for members to register with the discovery service registry={} found={} size={}",
                        config,
                        entries.inOrder().size(), entries.size());
                long next = entries.revision() + 1;
                attempt("wait for members", () -> {
                    client.awaitChange(members(), next);
                    return true;
                });
                entries = read(client);
                requirePlace(entries, key);
            }
            LOGGER.info("found all members initial-cluster={}", entries.initialCluster());
            return entries.initialCluster();
        } catch (IllegalArgumentException unusable) {
            throw new DiscoveryException("discovery: " + unusable.getMessage(), unusable);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new DiscoveryException(
                    "discovery: interrupted before all initial members were found", stopped);
        }
    }

    /**
     * Asks once whether {@link #join} would find a place for this member. Writes nothing.
     *
     * @throws DiscoveryException as {@link #join}, and if the registry does not answer
     */
    public void check(long memberId) throws DiscoveryException {
        try (RegistryClient client = new RegistryClient(config)) {
            requirePlace(entries(client), key(memberId));
        } catch (StatusRuntimeException failed) {
            throw new DiscoveryException("discovery: the request to --discovery-endpoints failed: "
                    + line(failed.getStatus()), failed);
        } catch (IllegalArgumentException unusable) {
            throw new DiscoveryException("discovery: " + unusable.getMessage(), unusable);
        }
    }

    private String key(long memberId) {
        return members() + Long.toHexString(memberId);
    }

    private String members() {
        return PREFIX + config.token() + "/members/";
    }

    private static void requirePlace(Entries entries, String key) throws DiscoveryException {
        if (entries.isFullWithout(key)) {
            throw new DiscoveryException("discovery: cluster is full: " + entries.size()
                    + " other members have registered (" + entries.initialCluster()
                    + "). For a new cluster, use a"
                    + " new --discovery-token");
        }
    }

    private Entries read(RegistryClient client) throws DiscoveryException, InterruptedException {
        return attempt("look for members", () -> entries(client));
    }

    private Entries entries(RegistryClient client) throws DiscoveryException {
        int size = size(client);
        RangeResponse found = client.getAll(members());
        return new Entries(size, found.getHeader().getRevision(), found.getKvsList());
    }

    private int size(RegistryClient client) throws DiscoveryException {
        String key = PREFIX + config.token() + "/_config/size";
        ByteString value = client.get(key).orElseThrow(() -> new DiscoveryException(
                "discovery: size key not found: put the number of members into " + key));
        try {
            int size = Integer.parseInt(value.toStringUtf8());
            if (size > 0) {
                return size;
            }
        } catch (NumberFormatException _) {
            // The value is invalid; the exception follows below.
        }
        throw new DiscoveryException(
                "discovery: size key is bad: " + key + " is \"" + value.toStringUtf8()
                        + "\", must be a positive"
                        + " number of members");
    }

    private <T> T attempt(String what, Attempt<T> attempt)
            throws DiscoveryException, InterruptedException {
        while (true) {
            try {
                T result = attempt.run();
                failures = 0;
                return result;
            } catch (StatusRuntimeException failed) {
                long seconds = 1L << Math.min(++failures, DOUBLINGS_MAX);
                LOGGER.warn(
                        "cannot {} at the discovery service, retrying registry={} error=\"{}\" retry-seconds={}",
                        what, config,
                        line(failed.getStatus()), seconds);
                pause.seconds(seconds);
            }
        }
    }

    private static String line(Status status) {
        Throwable cause = status.getCause();
        return status.getCode() + ": "
                + (cause == null ? status.getDescription() : cause.getMessage());
    }

    private static void waitFor(long seconds) throws InterruptedException {
        try {
            new CompletableFuture<Void>().completeOnTimeout(null, seconds, TimeUnit.SECONDS).get();
        } catch (ExecutionException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
