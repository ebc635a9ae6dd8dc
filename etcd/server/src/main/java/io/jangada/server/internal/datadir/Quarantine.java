// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.datadir;

import io.jangada.raftnode.internal.StoppedHost;
import io.jangada.wal.Wal;
import io.jangada.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets data aside that this member cannot go on with. The member then recovers like any other that lost data (docs/internals/recovery.md). The file
 * {@code member/rebuild} records the step: after a crash at any point, the next start repeats it. Thread-safe: one lock for writes.
 *
 * <pre>
 * step       recorded when                        a start sets aside  next step
 * DAMAGED    the state cannot be read             the state           REBUILDS
 * LEFT       the others went on without this one, state and log       REBUILDS
 *            or only a snapshot can help
 * DIFFERS    the state differs from the others'   state and log       UNPROVEN
 * REBUILDS                                                            NONE, at a start whose state has this member
 * UNPROVEN                                                            NONE, once the hash equals the others'
 * </pre>
 *
 * <p>An emptied directory gets the member's marker back. Otherwise it would look like a missing volume.
 */
public final class Quarantine implements RebuildSteps {
    private static final Logger LOGGER = LoggerFactory.getLogger(Quarantine.class);
    private static final String FILE = "rebuild";

    /** See the table above. */
    public enum Step {
        NONE(""), DAMAGED("state wanted"), LEFT("join wanted"), DIFFERS("wanted"), REBUILDS(
                "state under way"), UNPROVEN("under way");

        /** The first line of the file. */
        private final String line;

        Step(String words) {
            line = "jangada-rebuild 1 " + words;
        }
    }

    private final Path directory;
    private final TextCopies file;
    /* Written at each step, the step last; read by any thread. */
    private volatile Map<Long, List<String>> peerUrls = Map.of();
    private volatile Step step = Step.NONE;

    /**
     * Carries out the recorded step in {@code directory}. The caller has locked the directory and not yet opened anything in it.
     *
     * @throws IOException if the disk fails, or the file is damaged
     */
    public Quarantine(Path directory, Path walDirectory) throws IOException {
        this(directory);
        if (file.exists()) {
            file.mend(read());
            carryOut(walDirectory);
        }
    }

    private Quarantine(Path directory) {
        this.directory = directory;
        file = new TextCopies(directory, FILE);
    }

    /** The recorded step in {@code directory}, which is not carried out. Changes nothing. */
    public static Quarantine recorded(Path directory) throws IOException {
        Quarantine recorded = new Quarantine(directory);
        if (recorded.file.exists()) {
            String _ = recorded.read();
        }
        return recorded;
    }

    /**
     * Throws if the member has found its state damaged or different, and has not set it aside yet. What it holds after that step comes from
     * its log and from the other members.
     */
    public void requireReliableState() throws IOException {
        boolean isReliable = switch (step) {
            case NONE, REBUILDS, UNPROVEN -> true;
            case DAMAGED, LEFT, DIFFERS -> false;
        };
        if (!isReliable) {
            throw new IOException("the database in " + directory.resolveSibling("")
                    + " is not reliable: the member had marked this database to be rebuilt. Use a"
                    + " different member's data, or a backup");
        }
    }

    @Override
    public Step step() {
        return step;
    }

    @Override
    public Map<Long, List<String>> peerUrls() {
        return peerUrls;
    }

    @Override
    public synchronized void record(Step next, Map<Long, List<String>> urls) throws IOException {
        StringBuilder text = new StringBuilder(next.line).append('\n');
        new TreeMap<>(urls).forEach((id, own) -> text.append(Long.toHexString(id)).append(' ')
                .append(String.join(",", own)).append('\n'));
        file.store(text.toString());
        peerUrls = Map.copyOf(urls);
        step = next;
    }

    @Override
    public synchronized void end() throws IOException {
        step = Step.NONE;
        peerUrls = Map.of();
        file.delete();
    }

    private void carryOut(Path walDirectory) throws IOException {
        if (step == Step.DAMAGED) {
            setStateAside(peerUrls);
        } else if (step == Step.LEFT || step == Step.DIFFERS) {
            setAside("db");
            setAside("snap");
            int segments = new FileDisk().exists(walDirectory)
                    ? Wal.setAside(new FileDisk(), walDirectory)
                    : 0;
            StoppedHost.copyMarker(new FileDisk(), walDirectory, directory.resolve("db"));
            StoppedHost.copyMarker(new FileDisk(), walDirectory, directory.resolve("snap"));
            LOGGER.warn(
                    "this member's state and log are set aside (its database and WAL were renamed). The member"
                            + " will rebuild its data from the other"
                            + " members automatically"
                            + " directory={} segments={}",
                    directory, segments);
            record(step == Step.LEFT ? Step.REBUILDS : Step.UNPROVEN, peerUrls);
        }
    }

    @Override
    public void setStateAside(Map<Long, List<String>> urls) throws IOException {
        setAside("db");
        StoppedHost.copyMarker(new FileDisk(), directory.resolve("snap"), directory.resolve("db"));
        LOGGER.warn(
                "the state is set aside and will be rebuilt from snapshots and log, here or on other members"
                        + " directory={} hint=\"{}\"",
                directory,
                "this member's database is corrupt, and was renamed. The member rebuilds it automatically. Check the disk");
        record(step == Step.UNPROVEN ? step : Step.REBUILDS, urls);
    }

    private void setAside(String name) throws IOException {
        if (new FileDisk().exists(directory.resolve(name))) {
            DirectoryMove.setAside(directory.resolve(name));
        }
    }

    /** Reads the step and the URLs, and returns the text of the file. */
    private String read() throws IOException {
        String text = file.load().orElseThrow(
                () -> new IOException(file.path()
                        + " is damaged, and so is its copy (the .copy file next to it). The member needs this file"
                        + " to know whether it was rebuilding its data when it stopped: see docs/server/troubleshooting.md"));
        List<String> lines = text.lines().toList();
        step = Stream.of(Step.values()).filter(one -> one.line.equals(lines.getFirst())).findAny()
                .orElseThrow(() -> new IOException(file.path() + " contains \"" + lines.getFirst()
                        + "\", which this release does not recognize: start the version that wrote it"));
        peerUrls = lines.stream().skip(1).map(line -> line.split(" ", 2))
                .collect(Collectors.toUnmodifiableMap(parts -> Long.parseUnsignedLong(parts[0], 16),
                        parts -> List.of(parts[1].split(",", -1))));
        return text;
    }
}
