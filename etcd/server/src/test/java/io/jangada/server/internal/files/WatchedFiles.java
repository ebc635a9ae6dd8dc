// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.files;

import io.jangada.server.internal.files.Call.Kind;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.StandardOpenOption;
import java.nio.file.WatchService;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The default file system, seen through paths that report each call before it happens. So code that takes a {@link Path} needs no seam for
 * these tests. Native code gets only the text of a path: RocksDB's own calls are not reported. For one thread.
 */
final class WatchedFiles extends FileSystemProvider {
    private static final FileSystem REAL = FileSystems.getDefault();

    private final FileSystem system = new Watched();
    private final Durability durability;
    private final Watcher watcher;

    /** Sees each call before it happens, and may let it fail. */
    interface Watcher {
        void before(Call call) throws IOException;
    }

    /** {@code durability} learns of each change. */
    WatchedFiles(Durability durability, Watcher watcher) {
        this.durability = durability;
        this.watcher = watcher;
    }

    /** The watched path for a real one. */
    Path watched(Path real) {
        return (Path) Proxy.newProxyInstance(getClass().getClassLoader(),
                new Class<?>[]{Path.class}, new WatchedPath(real));
    }

    private static Path real(Path path) {
        return Proxy.isProxyClass(path.getClass())
                ? ((WatchedPath) Proxy.getInvocationHandler(path)).real
                : path;
    }

    private Path before(Kind kind, Path path) throws IOException {
        Path real = real(path);
        watcher.before(new Call(kind, real));
        return real;
    }

    @Override
    public FileChannel newFileChannel(Path path, Set<? extends OpenOption> options,
            FileAttribute<?>... attributes) throws IOException {
        boolean creates = options.contains(StandardOpenOption.CREATE_NEW)
                || (options.contains(StandardOpenOption.CREATE) && !Files.exists(real(path)));
        Path real = before(creates ? Kind.CREATE : Kind.OPEN, path);
        FileChannel channel = FileChannel.open(real, options, attributes);
        Durability.Node node = creates ? durability.created(real) : durability.find(real);
        return new WatchedChannel(channel, node, durability, watcher);
    }

    @Override
    public SeekableByteChannel newByteChannel(Path path, Set<? extends OpenOption> options,
            FileAttribute<?>... attributes) throws IOException {
        return newFileChannel(path, options, attributes);
    }

    @Override
    public DirectoryStream<Path> newDirectoryStream(Path directory,
            DirectoryStream.Filter<? super Path> filter) throws IOException {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> all = Files.list(before(Kind.LIST, directory))) {
            for (Path one : all.sorted().map(this::watched).toList()) {
                if (filter.accept(one)) {
                    found.add(one);
                }
            }
        }
        return new DirectoryStream<>() {
            @Override
            public Iterator<Path> iterator() {
                return found.iterator();
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void createDirectory(Path directory, FileAttribute<?>... attributes) throws IOException {
        durability.created(Files.createDirectory(before(Kind.CREATE, directory), attributes));
    }

    @Override
    public void delete(Path path) throws IOException {
        Path real = before(Kind.DELETE, path);
        durability.delete(real);
    }

    /* A copy takes several calls, so it can also fail when its target exists and is still empty. */
    @Override
    public void copy(Path source, Path target, CopyOption... options) throws IOException {
        Path from = before(Kind.COPY, source);
        Path to = real(target);
        if (Files.exists(to)) {
            durability.delete(to);
        }
        Durability.Node node = durability.created(Files.createFile(to));
        before(Kind.WRITE, to);
        node.beforeWrite();
        Files.write(to, Files.readAllBytes(from));
    }

    @Override
    public void move(Path source, Path target, CopyOption... options) throws IOException {
        durability.rename(before(Kind.RENAME, source), real(target), options);
    }

    @Override
    public void checkAccess(Path path, AccessMode... modes) throws IOException {
        REAL.provider().checkAccess(before(Kind.STAT, path), modes);
    }

    @Override
    public <A extends BasicFileAttributes> A readAttributes(Path path, Class<A> type,
            LinkOption... options) throws IOException {
        return Files.readAttributes(before(Kind.STAT, path), type, options);
    }

    @Override
    public Map<String, Object> readAttributes(Path path, String attributes, LinkOption... options)
            throws IOException {
        return Files.readAttributes(before(Kind.STAT, path), attributes, options);
    }

    @Override
    public <V extends FileAttributeView> V getFileAttributeView(Path path, Class<V> type,
            LinkOption... options) {
        return Files.getFileAttributeView(real(path), type, options);
    }

    @Override
    public boolean isSameFile(Path one, Path other) throws IOException {
        return Files.isSameFile(before(Kind.STAT, one), real(other));
    }

    @Override
    public FileStore getFileStore(Path path) throws IOException {
        return Files.getFileStore(before(Kind.STAT, path));
    }

    @Override
    public String getScheme() {
        return "watched";
    }

    @Override
    public void setAttribute(Path path, String attribute, Object value, LinkOption... options) {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean isHidden(Path path) {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileSystem newFileSystem(URI uri, Map<String, ?> environment) {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileSystem getFileSystem(URI uri) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Path getPath(URI uri) {
        throw new UnsupportedOperationException();
    }

    /** Passes each method on to the real path. */
    private final class WatchedPath implements InvocationHandler {
        private final Path real;

        WatchedPath(Path real) {
            this.real = real;
        }

        @Override
        public @Nullable Object invoke(Object self, Method method, Object @Nullable [] arguments)
                throws Throwable {
            if (method.getName().equals("getFileSystem")) {
                return system;
            }
            Object[] reals = arguments == null
                    ? new Object[0]
                    : Arrays.stream(arguments)
                            .map(one -> one instanceof Path path ? real(path) : one).toArray();
            try {
                Object result = method.invoke(real, reals);
                return result instanceof Path path ? watched(path) : result;
            } catch (InvocationTargetException thrown) {
                throw thrown.getTargetException();
            }
        }
    }

    private final class Watched extends FileSystem {
        @Override
        public FileSystemProvider provider() {
            return WatchedFiles.this;
        }

        @Override
        public Set<String> supportedFileAttributeViews() {
            return REAL.supportedFileAttributeViews();
        }

        @Override
        public Path getPath(String first, String... more) {
            return watched(REAL.getPath(first, more));
        }

        @Override
        public String getSeparator() {
            return REAL.getSeparator();
        }

        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public boolean isReadOnly() {
            return false;
        }

        @Override
        public void close() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Iterable<Path> getRootDirectories() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Iterable<FileStore> getFileStores() {
            throw new UnsupportedOperationException();
        }

        @Override
        public PathMatcher getPathMatcher(String pattern) {
            throw new UnsupportedOperationException();
        }

        @Override
        public UserPrincipalLookupService getUserPrincipalLookupService() {
            throw new UnsupportedOperationException();
        }

        @Override
        public WatchService newWatchService() {
            throw new UnsupportedOperationException();
        }
    }
}
