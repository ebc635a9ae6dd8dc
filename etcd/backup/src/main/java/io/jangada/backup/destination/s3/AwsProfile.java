// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.destination.s3;

import io.jangada.backup.destination.s3.S3Settings.Value;
import io.jangada.toolclient.output.GoText;
import java.util.Optional;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;

/** Reads the active profile from the AWS configuration files. A dot in a setting's name stands for a nested setting. */
final class AwsProfile {
    private AwsProfile() {}

    static String name() {
        return ProfileFileSystemSetting.AWS_PROFILE.getStringValue().filter(name -> !name.isBlank())
                .orElse("default");
    }

    static Optional<Profile> active() {
        return ProfileFile.defaultProfileFile().profile(name());
    }

    static Optional<Value> setting(String setting) {
        return active().flatMap(profile -> value(profile, setting));
    }

    /**
     * A setting in the section that the profile's {@code services} names.
     *
     * @throws io.jangada.toolclient.output.CommandFailure if that section is missing. The backup would go to Amazon instead
     */
    static Optional<Value> serviceSetting(String setting) {
        return setting("services")
                .map(section -> ProfileFile.defaultProfileFile()
                        .getSection("services", section.text()).orElseThrow(() -> section
                                .refused("but the AWS config file has no such services section")))
                .flatMap(section -> value(section, setting));
    }

    private static Optional<Value> value(Profile section, String setting) {
        return section.property(setting).filter(text -> !text.isEmpty()).map(
                text -> new Value(setting + " of the profile " + GoText.quoted(name()), text));
    }
}
