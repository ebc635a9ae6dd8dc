// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc.rocksdb;

import io.jangada.mvcc.backend.Table;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.ConfigOptions;
import org.rocksdb.IndexType;

/** RocksDB's options for each table. They depend on how the table's rows change and are read. */
final class TableOptions {
    /**
     * The number of files in a table's first level that starts a merge. A higher number makes
     * writes cheaper.
     */
    static final int FILES_BEFORE_MERGE = 8;
    /**
     * The maximum size of the second level of CURRENT. Each merge of the first level rewrites all of it, for only a few MiB of short rows.
     * RocksDB's default would hold millions of keys.
     */
    private static final long CURRENT_LEVEL_BYTES = 32L << 20;
    /**
     * The maximum size of the second level of HISTORY. During a compaction, each merge of the first
     * level rewrites all of it. RocksDB also starts that merge when the first level has deletion
     * marks for half as many bytes (RocksDB: ComputeCompensatedSizes).
     */
    private static final long HISTORY_LEVEL_BYTES = 64L << 20;
    /**
     * By default, RocksDB rewrites a file as soon as it reaches the last level, only to remove some
     * sequence numbers. After this delay, a compaction has deleted many of its rows.
     */
    private static final Duration HISTORY_REWRITE_DELAY = Duration.ofHours(1);

    /**
     * With this, RocksDB removes the blocks of deleted files from its cache, which they would
     * otherwise fill. The value is the one that RocksDB suggests (options.h).
     */
    private static final String UNCACHE_AGGRESSIVENESS = "300";

    /** The size of the filter for the rows in memory, as a share of their buffer: twelve bits for a row of 300 bytes. */
    private static final double MEMORY_FILTER_SHARE = 0.005;

    private TableOptions() {}

    /**
     * The options of {@code table}. The caller closes them.
     *
     * <p>Indexes and filters are partitioned. As a single block, the filter of a file with 500,000
     * keys would be larger than a shard of the cache. It would never be cached, and each look-up
     * would read it from the file.
     */
    static ColumnFamilyOptions of(Table table, Cache cache, BloomFilter filter,
            RocksLimits limits) {
        BlockBasedTableConfig blocks = new BlockBasedTableConfig().setBlockCache(cache)
                .setCacheIndexAndFilterBlocks(true)
                // A file of HISTORY would stay pinned after its move to a lower level.
                .setPinL0FilterAndIndexBlocksInCache(table != Table.HISTORY)
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setPartitionFilters(true);
        ColumnFamilyOptions options = switch (table) {
            case HISTORY -> {
                blocks.setFilterPolicy(filter);
                yield appended();
            }
            // Reads of the index are sequential, so it needs no filter.
            case INDEX -> mergedForDeletions().setCompressionType(CompressionType.LZ4_COMPRESSION);
            case CURRENT, LEASE, LEASE_KEYS, META -> {
                blocks.setFilterPolicy(filter);
                // The files of the first level are merged soon, and need no compression.
                yield mergedForDeletions().setCompressionPerLevel(
                        List.of(CompressionType.NO_COMPRESSION, CompressionType.LZ4_COMPRESSION));
            }
        };
        if (table == Table.CURRENT) {
            // The store's cache has most rows that are in memory. So a look-up that gets here would usually search them in vain.
            options.setMemtableWholeKeyFiltering(true)
                    .setMemtablePrefixBloomSizeRatio(MEMORY_FILTER_SHARE);
            options.setMaxBytesForLevelBase(CURRENT_LEVEL_BYTES);
        }
        return options.setWriteBufferSize(limits.writeBuffersBytes() / 2)
                .setLevelCompactionDynamicLevelBytes(true)
                .setLevel0FileNumCompactionTrigger(FILES_BEFORE_MERGE)
                .setTableFormatConfig(blocks);
    }

    /*
     * The keys of HISTORY only increase, so its files do not overlap, and move to lower levels
     * unchanged. This requires the same compression on all levels. Reads ask only for existing
     * rows, so the last level needs no filter.
     *
     * During a compaction, a new file has deletion marks for old rows as well as the newest rows.
     * It overlaps all other files, so its merge is expensive. It can wait, because watches start after
     * the marks, and filters keep single reads out of such files.
     */
    private static ColumnFamilyOptions appended() {
        return with("bottommost_file_compaction_delay",
                Long.toString(HISTORY_REWRITE_DELAY.toSeconds()))
                .setMaxBytesForLevelBase(HISTORY_LEVEL_BYTES).setOptimizeFiltersForHits(true)
                .setCompressionType(CompressionType.LZ4_COMPRESSION);
    }

    /*
     * RocksDB merges a file at once if half of 2,048 consecutive rows are deletion marks. Readers
     * would have to skip them.
     */
    private static ColumnFamilyOptions mergedForDeletions() {
        return with("table_properties_collectors", "{id=CompactOnDeletionCollector;"
                + "window_size=2048;deletion_trigger=1024;deletion_ratio=0}");
    }

    /* Creates options from properties, for settings that have no method in the Java API. An older RocksDB works without them. */
    private static ColumnFamilyOptions with(String name, String value) {
        Properties properties = new Properties();
        properties.setProperty(name, value);
        properties.setProperty("uncache_aggressiveness", UNCACHE_AGGRESSIVENESS);
        try (ConfigOptions lenient = new ConfigOptions().setIgnoreUnknownOptions(true)) {
            return ColumnFamilyOptions.getColumnFamilyOptionsFromProps(lenient, properties);
        }
    }
}
