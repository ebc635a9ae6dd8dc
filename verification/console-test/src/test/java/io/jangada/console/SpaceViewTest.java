// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import io.jangada.testkit.EtcdCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The part of the data view that shows what fills the quota. */
@Tag("thorough")
@Tag("browser")
class SpaceViewTest {
    @RegisterExtension
    final Pages pages = new Pages();

    @Test
    void historyCountsAndNamesStayText() throws Exception {
        try (EtcdCluster cluster = EtcdCluster.builder().members(1).start();
                Keys keys = new Keys(cluster.endpoints().getFirst())) {
            for (int i = 0; i < 3; i++) {
                keys.put("app/\377" + Pages.SCRIPT, "x".repeat(100 << 10));
            }
            keys.put("other/key", "x".repeat(200 << 10));
            Page page = pages.open(cluster.endpoints().getFirst(), "data", 1280, ColorScheme.LIGHT);

            Pages.button(page, "Space").click();
            assertThat(page.locator("main")).containsText("would free 200 KiB");
            assertThat(page.locator("tbody").last().locator("tr").first())
                    .containsText("app/\\xff" + Pages.SCRIPT + "300 KiB");
            assertThat(page.locator("thead").first()).containsText("Keys, incl. deleted");
            Pages.hasNoWordsOfJavaScript(page);
            page.screenshot(new Page.ScreenshotOptions()
                    .setPath(Pages.PICTURES.resolve("console-space.png")));

            Pages.button(page, "other/").click();
            assertThat(page.locator("main")).containsText("outside the prefix300 KiB");
            page.setViewportSize(390, 900);
            Pages.fits(page);
            page.close(); // Otherwise the page polls the stopped member, and reports an error.
        }
    }
}
