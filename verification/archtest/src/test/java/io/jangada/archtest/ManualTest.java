// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryFlag;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The API follows from the code in pages and examples. Some types of the JDK stand in for a library. */
class ManualTest {
    private static final List<Class<?>> LIBRARY = List.of(AclEntry.class, AclEntry.Builder.class,
            AclEntryFlag.class, AclEntryType.class, GroupPrincipal.class, UserPrincipal.class);

    @Test
    void aNamedTypeBringsItsSupertypes() {
        assertThat(api("README.md", "Pass a `GroupPrincipal`."))
                .containsOnly(GroupPrincipal.class, UserPrincipal.class);
    }

    @Test
    void onlyNamedMembersBringTheTypesOfTheirSignatures() {
        assertThat(api("docs/library/embedding.md",
                "```java\nAclEntry.newBuilder().setFlags(all);\n```"))
                .containsOnly(AclEntry.class, AclEntry.Builder.class, AclEntryFlag.class);
    }

    @Test
    void anExampleNamesATypeByItsImport() {
        assertThat(api("examples/a/A.java",
                "import java.nio.file.attribute.AclEntryType; record AclEntry() {}"))
                .containsOnly(AclEntryType.class);
    }

    @Test
    void proseOutputAndPagesForContributorsPromiseNothing() {
        assertThat(api("README.md", "`a` AclEntry `b`\n```\nAclEntry\n```")).isEmpty();
        assertThat(api("docs/internals/protocol.md", "`AclEntry`")).isEmpty();
    }

    private static Set<Class<?>> api(String path, String text) {
        return new Manual(Map.of(path, text)).api(LIBRARY);
    }
}
