// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.apply;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeRequest.SortTarget;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.mvcc.CompactedException;
import io.jangada.mvcc.FutureRevisionException;
import io.jangada.mvcc.KeyRange;
import io.jangada.mvcc.KeyValue;
import io.jangada.mvcc.RangeOptions;
import io.jangada.mvcc.RangeOptions.Content;
import io.jangada.mvcc.RangePage;
import io.jangada.mvcc.RangeResult;
import io.jangada.mvcc.RangeSize;
import io.jangada.mvcc.ReadView;
import io.jangada.mvcc.WriteTxn;
import io.jangada.server.internal.error.EtcdError;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Evaluates range requests with all their options (etcd: executeRange). Pure. */
public final class RangeReader {
    /** A range is read in pages of this size if the answer may have only a part of it. */
    private static final int PAGE_BYTES = 1 << 20;
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    /** A source of key-values: a view, or a transaction with its own writes. */
    @FunctionalInterface
    public interface Source {
        /** See {@link io.jangada.mvcc.ReadView#range}. */
        RangeResult range(KeyRange range, RangeOptions options);

        /** See {@link io.jangada.mvcc.ReadView#page}. By default it reads the whole range at once. */
        default RangePage page(KeyRange range, RangeOptions options, long bytesMax) {
            RangeResult all = range(range, options);
            return new RangePage(all.keyValues(), all.hasMore());
        }

        /** Reads {@code view}. */
        static Source of(ReadView view) {
            return new Source() {
                @Override
                public RangeResult range(KeyRange range, RangeOptions options) {
                    return view.range(range, options);
                }

                @Override
                public RangePage page(KeyRange range, RangeOptions options, long bytesMax) {
                    return view.page(range, options, bytesMax);
                }
            };
        }

        /** Reads {@code txn}. */
        static Source of(WriteTxn txn) {
            return new Source() {
                @Override
                public RangeResult range(KeyRange range, RangeOptions options) {
                    return txn.range(range, options);
                }

                @Override
                public RangePage page(KeyRange range, RangeOptions options, long bytesMax) {
                    return txn.page(range, options, bytesMax);
                }
            };
        }
    }

    private RangeReader() {}

    /**
     * The answer to {@code request}, without a header.
     *
     * @throws RequestRejected if the revision is compacted or in the future
     */
    public static RangeResponse.Builder read(Source source, RangeRequest request) {
        return read(source, request, Allowance.unlimited());
    }

    /**
     * The answer to {@code request}, without a header. The range may be larger than the memory: the method holds only the key-values of the
     * answer and one page.
     *
     * @param allowance limits the memory for the key-values of the answer
     * @throws RequestRejected if they exceed the allowance, or the revision is compacted or in the future
     */
    public static RangeResponse.Builder read(Source source, RangeRequest request,
            Allowance allowance) {
        if (request.getCountOnly()) {
            return RangeResponse.newBuilder().setCount(count(source, request));
        }
        Selection selection = new Selection(request);
        long limit = fetched(request);
        long read = 0;
        RangeRequest rest = request;
        RangePage page = page(source, rest, limit, PAGE_BYTES, selection::mayKeep);
        while (true) {
            page.keyValues().forEach(selection::add);
            allowance.require(selection.heldBytes());
            read += page.keyValues().size();
            if (!page.hasMore()) {
                break;
            }
            rest = after(rest, page.keyValues().getLast().key());
            if (read == limit) {
                break;
            }
            page = page(source, rest, limit == 0 ? 0 : limit - read, PAGE_BYTES,
                    selection::mayKeep);
        }
        allowance.take(selection.heldBytes());
        long count = page.hasMore() ? read + count(source, rest) : read;
        return add(request, selection.keyValues(), RangeResponse.newBuilder().setCount(count))
                .setMore(page.hasMore() || selection.hasMore());
    }

    /**
     * Uses as much of {@code allowance} as the answer to {@code request} would. Reads the values only if the request sorts or filters.
     *
     * @throws RequestRejected as {@link #read}
     */
    public static void measure(ReadView view, RangeRequest request, Allowance allowance) {
        if (selects(request)) {
            var _ = read(Source.of(view), request, allowance);
            return;
        }
        long limit = fetched(request);
        long read = 0;
        RangeRequest rest = request;
        RangeSize size;
        do {
            size = measure(view, rest, limit == 0 ? 0 : limit - read, PAGE_BYTES);
            allowance.take(Allowance.bytes(size.count(), size.bytes()));
            read += size.count();
            rest = size.hasMore() ? after(rest, size.last()) : rest;
        } while (size.hasMore() && read != limit);
    }

    /**
     * Uses as much of {@code allowance} as a deletion of the range would.
     *
     * @param keys a request for the keys of that range, without values
     * @throws RequestRejected if the deletion would exceed the allowance
     */
    public static void measureDeletion(ReadView view, RangeRequest keys, Allowance allowance) {
        RangeRequest rest = keys;
        RangePage page;
        do {
            page = page(view, rest, 0, PAGE_BYTES);
            allowance.take(Allowance.deletionBytes(page.keyValues().size(),
                    page.keyValues().stream().mapToLong(kv -> kv.key().size()).sum()));
            rest = page.hasMore() ? after(rest, page.keyValues().getLast().key()) : rest;
        } while (page.hasMore());
    }

    /** {@code request} for the rest of its range, after {@code key}. */
    public static RangeRequest after(RangeRequest request, ByteString key) {
        return request.toBuilder().setKey(key.concat(ZERO)).build();
    }

    /** Whether {@code condition} holds for all latest key-values in {@code range}; empty if the range is empty. Reads page by page. */
    static Optional<Boolean> allMatch(Source source, KeyRange range, Content content,
            Predicate<KeyValue> condition) {
        RangeOptions options = RangeOptions.LATEST.returning(content);
        KeyRange rest = range;
        RangePage page = source.page(rest, options, PAGE_BYTES);
        if (page.keyValues().isEmpty()) {
            return Optional.empty();
        }
        while (page.keyValues().stream().allMatch(condition)) {
            if (!page.hasMore()) {
                return Optional.of(true);
            }
            rest = new KeyRange(page.keyValues().getLast().key().concat(ZERO), range.rangeEnd());
            page = source.page(rest, options, PAGE_BYTES);
        }
        return Optional.of(false);
    }

    private static RangeResponse.Builder add(RangeRequest request, List<KeyValue> kvs,
            RangeResponse.Builder to) {
        for (KeyValue kv : kvs) {
            to.addKvs(KvMessages.message(request.getKeysOnly() ? keyOnly(request, kv) : kv));
        }
        return to;
    }

    /** etcd omits the lease too, unless it has read the values to sort by them (etcd: FastKeysOnly). */
    private static KeyValue keyOnly(RangeRequest request, KeyValue kv) {
        return request.getSortTarget() == SortTarget.VALUE
                ? new KeyValue(kv.key(), kv.createRevision(), kv.modRevision(), kv.version(),
                        ByteString.EMPTY, kv.lease())
                : kv.keyOnly();
    }

    /** The maximum number of keys to read for {@code request}; 0 for the whole range. */
    public static long fetched(RangeRequest request) {
        if (selects(request)) {
            return 0;
        }
        // The sort includes one key-value beyond the limit, as in etcd.
        return needsSort(request) && request.getLimit() > 0
                ? request.getLimit() + 1
                : request.getLimit();
    }

    /** Whether the answer to {@code request} is in the order of keys, without a filter. */
    public static boolean isInOrder(RangeRequest request) {
        return !needsSort(request) && !Selection.filters(request);
    }

    /**
     * The first key-values for a request {@linkplain #isInOrder in order}: see {@link ReadView#page}.
     *
     * @param limit the maximum number of keys, which overrides the request's limit; 0 for no limit
     * @throws RequestRejected if the revision is compacted or in the future
     */
    public static RangePage page(ReadView view, RangeRequest request, long limit, long bytesMax) {
        return page(Source.of(view), request, limit, bytesMax, _ -> true);
    }

    private static RangePage page(Source source, RangeRequest request, long limit,
            long bytesMax, Predicate<KeyValue> needsValue) {
        RangeOptions options = new RangeOptions(request.getRevision(), limit, content(request),
                needsValue);
        return checked(() -> source.page(range(request), options, bytesMax));
    }

    /**
     * The size of the page that {@link #page} would return.
     *
     * @throws RequestRejected if the revision is compacted or in the future
     */
    public static RangeSize measure(ReadView view, RangeRequest request, long limit,
            long bytesMax) {
        RangeOptions options = new RangeOptions(request.getRevision(), limit, content(request));
        return checked(() -> view.measure(range(request), options, bytesMax));
    }

    /**
     * The number of keys in the range of {@code request}, regardless of its limit.
     *
     * @throws RequestRejected if the revision is compacted or in the future
     */
    public static long count(ReadView view, RangeRequest request) {
        return count(Source.of(view), request);
    }

    private static long count(Source source, RangeRequest request) {
        RangeOptions options = new RangeOptions(request.getRevision(), 0, Content.COUNT);
        return checked(() -> source.range(range(request), options).count());
    }

    /**
     * The answer with the key-values of {@code page}, without a header.
     *
     * @param count the number of keys in the whole range
     */
    public static RangeResponse.Builder response(RangePage page, long count) {
        RangeResponse.Builder response = RangeResponse.newBuilder().setCount(count)
                .setMore(page.hasMore());
        page.keyValues().forEach(kv -> response.addKvs(KvMessages.message(kv)));
        return response;
    }

    private static KeyRange range(RangeRequest request) {
        return new KeyRange(request.getKey(), request.getRangeEnd());
    }

    private static <T> T checked(Supplier<T> read) {
        try {
            return read.get();
        } catch (CompactedException _) {
            throw new RequestRejected(EtcdError.COMPACTED);
        } catch (FutureRevisionException _) {
            throw new RequestRejected(EtcdError.FUTURE_REVISION);
        }
    }

    private static Content content(RangeRequest request) {
        if (request.getCountOnly()) {
            return Content.COUNT;
        }
        return request.getKeysOnly() && request.getSortTarget() != SortTarget.VALUE
                ? Content.KEYS
                : Content.KEYS_AND_VALUES;
    }

    /* Whether the whole range must be read to find the key-values of the answer. */
    static boolean selects(RangeRequest request) {
        return sorts(request) || Selection.filters(request);
    }

    /* An explicit order by anything but the ascending key needs the whole range. If the request names a sort target without an order, etcd
     * applies the limit first, and then sorts those key-values and one more. */
    private static boolean sorts(RangeRequest request) {
        return switch (request.getSortOrder()) {
            case DESCEND -> true;
            case ASCEND -> request.getSortTarget() != SortTarget.KEY;
            case NONE, UNRECOGNIZED -> false;
        };
    }

    static boolean needsSort(RangeRequest request) {
        return sorts(request) || request.getSortTarget() != SortTarget.KEY;
    }
}
