// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.undo;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KubernetesNamespaceTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            shop,    /registry/namespaces/shop,                 true
            shop,    /registry/pods/shop/web,                   true
            shop,    /registry/services/specs/shop/web,         true
            shop,    /registry/example.com/widgets/shop/a.b,    true
            shop,    /registry/namespaces/shop2,                false
            shop,    /registry/pods/shop2/web,                  false
            shop,    /registry/pods/other/shop,                 false
            shop,    /registry/clusterroles/shop,               false
            shop,    /registry/example.com/regions/shop,        false
            shop,    /registry2/pods/shop/web,                  false
            specs,   /registry/services/specs/other/web,        false
            regions, /registry/example.com/regions/north,       false
            widgets, /registry/example.com/widgets/other/small, false
            """)
    void selectsOnlyItsOwnObjects(String name, String key, boolean isSelected) {
        for (String prefix : List.of("/registry", "/registry/")) {
            assertThat(new KubernetesNamespace(prefix, name).contains(ByteString.copyFromUtf8(key)))
                    .isEqualTo(isSelected);
        }
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            {"metadata":{"deletionTimestamp":"2026-03-01T13:05:30Z"}}, true
            {"metadata":{"deletionTimestamp":null}},                   false
            {"spec":{"deletionTimestamp":"x"}},                        false
            {"deletionTimestamp",                                      false
            k8s:enc:aescbc:v1:key:,                                    false
            """)
    void onlyTheMetadataMarksAnObjectAsTerminating(String value, boolean isTerminating) {
        assertThat(new KubernetesObject(ByteString.copyFromUtf8(value)).isTerminating())
                .isEqualTo(isTerminating);
    }
}
