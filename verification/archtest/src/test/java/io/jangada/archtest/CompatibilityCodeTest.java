// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMember;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Only deprecated code may use Jangada's deprecated code. The compiler's warning is not enough: code can suppress it, and there is none
 * within one top-level class.
 */
@Tag("slow")
class CompatibilityCodeTest {
    @Test
    void liveCodeCallsNothingDeprecated() {
        assertThat(House.CLASSES.stream().flatMap(type -> type.getAccessesFromSelf().stream())
                .filter(access -> isDeprecatedTarget(access) && !isDeprecated(access.getOrigin()))
                .filter(access -> !initializesEnum(access))
                .map(JavaAccess::getDescription)).isEmpty();
    }

    @Test
    void liveFieldsAndSignaturesHaveNoDeprecatedType() {
        assertThat(House.CLASSES.stream().flatMap(type -> type.getMembers().stream())
                .filter(member -> !isDeprecated(member) && member.getAllInvolvedRawTypes().stream()
                        .anyMatch(type -> isOurs(type) && isDeprecated(type)))
                .map(JavaMember::getFullName)).isEmpty();
    }

    @Test
    void classesThatAreSetApartAreDeprecated() {
        classes().that().resideInAPackage("..internal..compat").and().areTopLevelClasses().and()
                .doNotHaveSimpleName("package-info").should().beAnnotatedWith(Deprecated.class)
                .check(House.CLASSES);
    }

    private static boolean isDeprecatedTarget(JavaAccess<?> access) {
        return isOurs(access.getTargetOwner()) && (isDeprecated(access.getTargetOwner())
                || access.getTarget().isAnnotatedWith(Deprecated.class));
    }

    /* The compiler's code for an enum creates and lists all constants, also the deprecated ones. */
    private static boolean initializesEnum(JavaAccess<?> access) {
        return access.getOriginOwner().equals(access.getTargetOwner())
                && access.getOriginOwner().isEnum()
                && access.getOrigin().getName().matches("<clinit>|\\$values");
    }

    private static boolean isOurs(JavaClass type) {
        return House.CLASSES.contain(type.getName());
    }

    /** Whether a deprecated class or member has this dependency. ArchUnit names the member only in the description. */
    static boolean comesFromDeprecatedCode(Dependency use) {
        return isDeprecated(use.getOriginClass()) || use.getOriginClass().getMembers().stream()
                .anyMatch(member -> isDeprecated(member)
                        && use.getDescription().startsWith(member.getDescription()));
    }

    static boolean isDeprecated(JavaMember member) {
        return member.isAnnotatedWith(Deprecated.class) || isDeprecated(member.getOwner());
    }

    private static boolean isDeprecated(JavaClass type) {
        return type.isAnnotatedWith(Deprecated.class)
                || type.getEnclosingCodeUnit().filter(unit -> isDeprecated(unit)).isPresent()
                || type.getEnclosingClass().filter(outer -> isDeprecated(outer)).isPresent();
    }
}
