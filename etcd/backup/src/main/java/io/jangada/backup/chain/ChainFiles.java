// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.chain;

import com.google.common.io.CountingOutputStream;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.BackupManifest;
import io.jangada.backup.chain.FileName.Kind;
import io.jangada.backup.destination.Destination;
import io.jangada.server.internal.etcdfiles.SnapshotFile;
import io.jangada.toolclient.reader.Progress;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/** Reads and writes the files of chains. Each read checks its file, and each write reads it back. Thread-safe. */
public record ChainFiles(Destination destination, Progress progress) {
    private static final String FORGOTTEN = "forgotten";

    /** Lists all chains, the oldest first. */
    public List<Chain> chains() throws IOException {
        return chainsAfter(-1);
    }

    /** Lists the chains with higher numbers than {@code older}, the oldest first. */
    public List<Chain> chainsAfter(long older) throws IOException {
        List<Chain> chains = new ArrayList<>();
        List<Long> numbers = destination.folders().stream()
                .flatMap(folder -> FileName.chainOf(folder).stream())
                .filter(number -> number > older).sorted().toList();
        try (var listings = new ReadAhead<Long, Chain>(numbers, _ -> 0,
                number -> chain(number, 0))) {
            while (listings.hasNext()) {
                chains.add(listings.next());
            }
        }
        chains.removeIf(chain -> chain.files().isEmpty());
        return chains;
    }

    /** Lists the files of one chain, from the number {@code first} on. */
    public Chain chain(long number, long first) throws IOException {
        return new Chain(this, number, Listing.of(destination, number, first));
    }

    /** The chains that the operator has deleted on purpose. */
    public Set<Long> forgotten() throws IOException {
        return destination.files(FORGOTTEN, "").keySet().stream()
                .flatMap(name -> FileName.chainOf(name).stream()).collect(Collectors.toSet());
    }

    /** Those of {@code chains} that a writer may continue. An interrupted {@link #forget} leaves files behind. */
    public List<Chain> withoutForgotten(List<Chain> chains) throws IOException {
        Set<Long> forgotten = chains.isEmpty() ? Set.of() : forgotten();
        return chains.stream().filter(chain -> !forgotten.contains(chain.number())).toList();
    }

    /** Deletes all files of {@code chain}, and first records that they are not lost. Idempotent. */
    public void forget(Chain chain) throws IOException {
        if (!forgotten().contains(chain.number())) {
            destination.create(FORGOTTEN + "/" + FileName.folder(chain.number()),
                    out -> out.write('\n'));
        }
        destination.deleteUnfinished(FileName.folder(chain.number()));
        delete(chain.filesBefore(Long.MAX_VALUE));
    }

    /** Deletes {@code files}. A batch can fail in part, so the last file goes last: a chain's last segment shows whose files are left. */
    public void delete(List<FileName> files) throws IOException {
        if (!files.isEmpty()) {
            List<String> names = files.stream().map(FileName::toString).toList();
            destination.deleteAll(names.subList(0, names.size() - 1));
            destination.delete(names.getLast());
        }
    }

    public Segment segment(FileName file) throws IOException {
        return Segment.unpack(file, read(file));
    }

    BackupManifest manifest(FileName file) throws IOException {
        return manifest(file, read(file));
    }

    static BackupManifest manifest(FileName file, ByteString packed) throws IOException {
        return parse(file, Packing.unpack(file, packed), BackupManifest.parser(),
                BackupManifest::getHeader);
    }

    static <M> M parse(FileName file, Packing.Unpacked unpacked, Parser<M> parser,
            Function<M, BackupHeader> header) throws DamagedFileException {
        try {
            M message = parser.parseFrom(unpacked.message());
            FileName own = FileName.of(header.apply(message), file.kind());
            if (!own.equals(file)) {
                throw new DamagedFileException(file,
                        "has the content of " + own + ", so it may have been renamed or copied");
            }
            return message;
        } catch (InvalidProtocolBufferException malformed) {
            throw new DamagedFileException(file, malformed);
        }
    }

    ByteString read(FileName file) throws IOException {
        try (InputStream in = new ResumingDownload(destination, file)) {
            return Packing.readLimited(in);
        }
    }

    /** Reads only the first byte of {@code file}, and fails as a whole read would. */
    public void requireReadable(FileName file) throws IOException {
        try (InputStream in = new ResumingDownload(destination, file)) {
            in.read();
        }
    }

    /* This tries only once, because the writer retries the whole write. */
    private ByteString readBack(FileName file) throws IOException {
        try (InputStream in = destination.read(file.toString())) {
            return Packing.readLimited(in);
        } catch (NoSuchFileException missing) {
            throw new DamagedFileException(file, missing);
        }
    }

    /** Stores {@code segment}; false if its name holds another file. Idempotent. */
    public boolean append(Segment segment) throws IOException {
        return store(FileName.of(segment.header(), Kind.SEGMENT), segment.packed());
    }

    private boolean store(FileName file, ByteString packed) throws IOException {
        try {
            destination.create(file.toString(), packed::writeTo);
        } catch (FileAlreadyExistsException _) {
            return readBack(file).equals(packed); // An earlier try may have succeeded.
        }
        ByteString stored = readBack(file);
        if (stored.equals(packed)) {
            return true;
        }
        try {
            Packing.unpack(file, stored);
            return false; // The destination has let another command replace the file.
        } catch (DamagedFileException damaged) {
            destination.delete(file.toString()); // Or each retry would begin a chain.
            throw damaged;
        }
    }

    /** Stores a snapshot, and then its manifest, to which this adds the size and the checksum. */
    public BackupManifest addSnapshot(InputStream snapshot, BackupManifest.Builder manifest)
            throws IOException {
        FileName file = FileName.of(manifest.getHeader(), Kind.SNAPSHOT);
        destination.create(file.toString(), out -> {
            CountingOutputStream counted = new CountingOutputStream(out);
            try (OutputStream packed = new Packing.Gzip(counted)) {
                manifest.setSha256(copy(snapshot, packed, "writing " + file));
            }
            manifest.setPackedBytes(counted.getCount());
        });
        BackupManifest whole = manifest.build();
        FileName ofManifest = FileName.of(whole.getHeader(), Kind.MANIFEST);
        try {
            unpackSnapshot(whole, OutputStream.nullOutputStream());
            if (!store(ofManifest, Packing.pack(whole))) {
                throw new DamagedFileException(ofManifest,
                        "had different content when it was read back after writing; check the backup storage");
            }
        } catch (IOException unproven) {
            // Or each retry would leave a snapshot. Once it has a manifest, another command may rely on it.
            if (!chain(file.chain(), file.number()).files().containsKey(ofManifest)) {
                destination.delete(file.toString());
            }
            throw unproven;
        }
        return whole;
    }

    /** Writes the snapshot of {@code manifest} to {@code out}. If this fails, discard those bytes. */
    public void unpackSnapshot(BackupManifest manifest, OutputStream out) throws IOException {
        FileName file = FileName.of(manifest.getHeader(), Kind.SNAPSHOT);
        try (InputStream packed = new ResumingDownload(destination, file);
                InputStream in = new GZIPInputStream(packed, Packing.BUFFER_BYTES)) {
            if (!copy(in, out, "reading " + file).equals(manifest.getSha256())) {
                throw new DamagedFileException(file,
                        "is damaged: its SHA-256 is wrong");
            }
        } catch (ZipException | EOFException malformed) {
            throw new DamagedFileException(file, malformed);
        }
    }

    /* Returns the SHA-256 of the bytes. */
    private ByteString copy(InputStream in, OutputStream out, String activity) throws IOException {
        MessageDigest digest = SnapshotFile.sha256();
        LongConsumer meter = progress.meter(activity);
        byte[] buffer = new byte[Packing.BUFFER_BYTES];
        for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
            digest.update(buffer, 0, count);
            out.write(buffer, 0, count);
            meter.accept(count);
        }
        return ByteString.copyFrom(digest.digest());
    }
}
