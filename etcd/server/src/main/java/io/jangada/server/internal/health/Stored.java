// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import io.jangada.api.internal.StandbyRecord;
import io.jangada.mvcc.ReadView;
import io.jangada.network.tls.TlsContexts;
import io.jangada.server.internal.apply.Members;
import io.jangada.server.internal.apply.StoredStandby;
import io.jangada.server.internal.auth.AuthStore;
import io.jangada.server.internal.duties.QuotaGrace;
import io.jangada.server.internal.member.LocalMember;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The facts that come from the store and from files. Reading them may block, so a background thread does it. Immutable.
 *
 * @param isLearner whether the member was added as a learner
 * @param setAside the files and directories that the member has set aside
 */
record Stored(StoreFacts store, StandbyFacts standby, boolean isLearner, List<DiskFacts.Room> rooms,
        List<Path> setAside,
        List<TlsFacts> tls, MissingFounders missing) {

    /** Before the first reading. */
    static final Stored UNKNOWN = new Stored(new StoreFacts(0, 0, List.of(), Map.of()),
            StandbyFacts.NONE, false,
            List.of(),
            List.of(), List.of(), MissingFounders.NONE);
    private static final Logger LOGGER = LoggerFactory.getLogger(Stored.class);

    /**
     * Reads the facts, and writes nothing. Blocks.
     *
     * @param sides the member's TLS files, by the name of their side
     */
    static Stored read(LocalMember member, Map<String, TlsContexts> sides) {
        List<TlsFacts> tls = new ArrayList<>();
        new TreeMap<>(sides).forEach((side, contexts) -> {
            String refusal = contexts.reload().orElse("");
            tls.add(new TlsFacts(side, contexts.certificates(), refusal));
        });
        List<Path> directories = List.of(member.config().dataDir().resolve("member"),
                member.config().walDir());
        return new Stored(store(member), standby(member), member.isLearner(), rooms(directories),
                setAside(directories), tls, MissingFounders.of(member));
    }

    private static StoreFacts store(LocalMember member) {
        member.store().measure(); // For metrics and console: merges change the size on disk without a write.
        try (ReadView view = member.store().view()) {
            Map<Long, String> names = new HashMap<>();
            Members.all(view)
                    .forEach(one -> names.put(one.getID(), one.getMemberAttributes().getName()));
            return new StoreFacts(member.store().dbSizeInUseBytes(),
                    member.config().quotaBackendBytes(), QuotaGrace.wantedBytes(member, view),
                    member.config().compactsBySize()
                            ? OptionalLong.of(member.store().measuredCurrentBytes())
                            : OptionalLong.empty(),
                    Members.alarms(view), names);
        }
    }

    private static StandbyFacts standby(LocalMember member) {
        try (ReadView view = member.store().view()) {
            StandbyRecord record = StoredStandby.of(member.store());
            return new StandbyFacts(record.getSource(),
                    StandbyFacts.lag(record, InstantSource.system().instant()),
                    AuthStore.hasRoleWithPrefix(view, StoredStandby.ETCD_MARK));
        }
    }

    /* Directories on file systems of one size count as one. Files.getFileStore could tell, but it reads the table of mounts each time. */
    private static List<DiskFacts.Room> rooms(List<Path> directories) {
        Map<Long, DiskFacts.Room> bySize = new LinkedHashMap<>();
        for (Path directory : directories) {
            File file = directory.toFile();
            DiskFacts.Room room = new DiskFacts.Room(directory, file.getUsableSpace(),
                    file.getTotalSpace());
            bySize.merge(room.totalBytes(), room,
                    (first, next) -> !first.isLow() && next.isLow() ? next : first);
        }
        return List.copyOf(bySize.values());
    }

    /* The host's folders come first, because a damaged log may have many files. */
    private static List<Path> setAside(List<Path> directories) {
        Stream<Path> folders = list(directories.getFirst().resolve("snap/set-aside"),
                name -> name.startsWith("group-")).stream();
        return Stream.concat(folders, directories.stream().flatMap(one -> list(one,
                name -> name.endsWith(".corrupt") || name.endsWith(".damaged")).stream())).toList();
    }

    private static List<Path> list(Path directory, Predicate<String> isWanted) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> isWanted.test(String.valueOf(file.getFileName()))).sorted()
                    .toList();
        } catch (NoSuchFileException _) {
            return List.of();
        } catch (IOException | UncheckedIOException unreadable) {
            LOGGER.debug("health check failed to list a directory, skipping it directory={}",
                    directory, unreadable);
            return List.of();
        }
    }
}
