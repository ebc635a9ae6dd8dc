// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.console;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Playwright;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The system's Chromium, without a window. */
final class Browsers implements AutoCloseable {
    private static final List<String> NAMES = List.of("chromium", "chromium-browser",
            "google-chrome");
    /** It is to talk to the cluster under test alone. Without a graphics card, emulating one only costs time. */
    private static final List<String> QUIET = List.of("--disable-background-networking",
            "--disable-component-update", "--disable-sync", "--no-first-run", "--disable-quic",
            "--disable-gpu");

    private final Playwright playwright;
    private final Browser browser;

    Browsers() {
        Path program = program();
        playwright = Playwright.create(new Playwright.CreateOptions()
                .setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
        browser = playwright.chromium().launch(
                new BrowserType.LaunchOptions().setExecutablePath(program).setArgs(QUIET));
    }

    private static Path program() {
        String path = System.getenv().getOrDefault("PATH", "");
        return Stream.of(path.split(Pattern.quote(File.pathSeparator), -1)).map(Path::of)
                .flatMap(folder -> NAMES.stream().map(folder::resolve))
                .filter(Files::isExecutable).findFirst()
                .orElseThrow(() -> new AssertionError("no Chromium on the PATH, which the console's"
                        + " tests need: apt-get install chromium"));
    }

    Browser get() {
        return browser;
    }

    @Override
    public void close() {
        playwright.close();
    }
}
