// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.jangada.console.JsonApi.put;
import static io.jangada.console.Pages.PICTURES;
import static io.jangada.console.Pages.SCRIPT;
import static io.jangada.console.Pages.hasNoWordsOfJavaScript;
import static io.jangada.console.Pages.named;

import com.google.protobuf.ByteString;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.server.trace.RequestTrace;
import io.jangada.testkit.EtcdCluster;
import io.jangada.testkit.EtcdExtension;
import java.net.URI;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The page as a person has it, with a cluster of three members behind it. */
@Tag("thorough")
class ConsolePageTest {
    @RegisterExtension
    static final EtcdExtension ETCD = EtcdExtension
            .of(EtcdCluster.builder().members(3).options(Pages::editable));

    @RegisterExtension
    final Pages pages = new Pages();

    @ParameterizedTest
    @CsvSource({"flow, 1280, LIGHT", "flow, 390, DARK", "cluster, 1280, DARK",
        "cluster, 390, LIGHT"})
    void fitsPhonesAndDesktops(String view, int width, ColorScheme scheme) throws Exception {
        Page page = pages.open(leader(), view, width, scheme);
        for (int i = 0; i < 40; i++) {
            put(leader(), "orders/" + i, "value " + i);
        }
        Locator shown = page.locator(view.equals("flow") ? ".rate" : ".chart strong").first();
        assertThat(shown).not().isEmpty();
        for (int i = 0; view.equals("flow") && i < 2_000
                && shown.textContent().equals("0/s"); i++) {
            put(leader(), "orders/" + i % 40, "value " + i); // A picture of a member at work.
        }
        Pages.fits(page);
        hasNoWordsOfJavaScript(page);
        page.screenshot(new Page.ScreenshotOptions().setFullPage(view.equals("cluster"))
                .setPath(PICTURES.resolve("console-" + view + "-" + width + ".png")));
    }

    @Test
    void aBoxOpensByKeyboard() {
        Page page = pages.open(leader(), "flow", 1280, ColorScheme.LIGHT);
        Locator raft = page.locator("[data-box=raft]");
        raft.focus();
        page.keyboard().press("Enter");
        assertThat(raft).hasAttribute("aria-pressed", "true");
        assertThat(page.getByText("Committed up to")).isVisible();
    }

    @Test
    void aTracedRequestStaysTextOnItsWayThroughThePicture() throws Exception {
        ManagedChannel channel = Grpc
                .newChannelBuilder(leader().getAuthority(), InsecureChannelCredentials.create())
                .build();
        try {
            Metadata wanted = new Metadata();
            wanted.put(RequestTrace.WANTED, "true");
            KVGrpc.newBlockingStub(channel)
                    .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(wanted))
                    .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(SCRIPT)).build());
        } finally {
            channel.shutdownNow();
        }
        Page page = pages.open(leader(), "flow", 390, ColorScheme.LIGHT);
        page.locator(".requests button").filter(new Locator.FilterOptions().setHasText(SCRIPT))
                .first().click();
        assertThat(page.locator("pre")).containsText(SCRIPT);
        assertThat(page.locator(".step")).containsText("received");
        page.getByRole(AriaRole.BUTTON, named("Next step")).click();
        assertThat(page.locator(".step")).containsText("proposed");
        assertThat(page.locator("main script")).hasCount(0);
    }

    private static URI leader() {
        return ETCD.cluster().leader().endpoint();
    }
}
