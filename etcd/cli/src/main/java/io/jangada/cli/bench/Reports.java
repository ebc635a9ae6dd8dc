// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.bench;

import com.google.gson.Gson;
import io.jangada.cli.print.Table;
import io.jangada.server.internal.console.ConsoleFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The results of a benchmark's runs, as a table or as a page with a plot. Immutable.
 *
 * @param all at least one
 */
public record Reports(List<Report> all) {
    /** Copies the list. */
    public Reports {
        all = List.copyOf(all);
    }

    /** A row for each run. */
    public Table table() {
        return new Table(List.copyOf(all.getFirst().row().keySet()),
                all.stream().map(one -> List.copyOf(one.row().values())).toList());
    }

    /** An HTML page that plots latency against throughput. It needs no other file. */
    public String page() throws IOException {
        List<Report> points = all.stream().filter(Report::hasAnswers)
                .sorted(Comparator.comparingDouble(Report::perSecond)).toList();
        List<List<Double>> series = List.of(points.stream().map(Report::perSecond).toList(),
                millis(points, 50), millis(points, 99), millis(points, 99.9));
        String results = new Gson().toJson(
                Map.of("rows", all.stream().map(Report::row).toList(), "series", series));
        try (InputStream page = Objects
                .requireNonNull(Reports.class.getResourceAsStream("plot.html"))) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8)
                    .replace("/*RESULTS*/", results).replace("/*STYLE*/", library("uPlot.min.css"))
                    .replace("/*LIBRARY*/", library("uPlot.iife.min.js"));
        }
    }

    private static List<Double> millis(List<Report> points, double percentile) {
        return points.stream().map(one -> one.millis(percentile)).toList();
    }

    private static String library(String name) {
        return new String(new ConsoleFiles().find(name).orElseThrow().content(),
                StandardCharsets.UTF_8);
    }
}
