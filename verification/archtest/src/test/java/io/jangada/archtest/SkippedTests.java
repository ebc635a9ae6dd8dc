// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/**
 * Prints one line for each test that a build has skipped, with the reason. It reads the reports of Surefire and Failsafe.
 *
 * <p>The build's last module runs this source file directly, so the file may use only the JDK.
 */
final class SkippedTests {
    /** Enough for {@code library/raft/target/quick/surefire-reports/TEST-*.xml}. */
    private static final int DEPTH_MAX = 6;
    /** JUnit's words before the reason that the test gave. */
    private static final Pattern PREAMBLE = Pattern
            .compile("^([\\w.]+Exception: )?(Assumption failed: |.* ==> )?");

    private SkippedTests() {}

    /** The arguments are the folder of the checkout, and the instant at which the build began. */
    public static void main(String[] arguments) throws IOException {
        Set<String> lines = lines(Path.of(arguments[0]), Instant.parse(arguments[1]));
        System.out.println("Tests that skipped themselves: " + lines.size());
        lines.forEach(line -> System.out.println("  " + line));
    }

    /** Ignores the reports that earlier builds have left. */
    static Set<String> lines(Path root, Instant begun) throws IOException {
        Set<String> lines = new TreeSet<>();
        try (Stream<Path> reports = Files.find(root, DEPTH_MAX,
                (file, attributes) -> String.valueOf(file.getFileName()).matches("TEST-.*\\.xml")
                        && !attributes.lastModifiedTime().toInstant().isBefore(begun))) {
            for (Path report : reports.toList()) {
                try (InputStream in = Files.newInputStream(report)) {
                    read(XMLInputFactory.newDefaultFactory().createXMLStreamReader(in), lines);
                } catch (XMLStreamException _) {
                    lines.add(root.relativize(report)
                            + ": unknown, because this report is malformed");
                }
            }
        }
        return lines;
    }

    private static void read(XMLStreamReader xml, Set<String> lines) throws XMLStreamException {
        String test = "";
        while (xml.hasNext()) {
            String element = xml.next() == XMLStreamConstants.START_ELEMENT
                    ? xml.getLocalName()
                    : "";
            if (element.equals("testcase")) {
                test = xml.getAttributeValue(null, "classname").replaceFirst(".*\\.", "") + "."
                        + xml.getAttributeValue(null, "name").replaceFirst("\\(.*?\\)", "");
            } else if (element.equals("skipped")) {
                lines.add(test + ": " + reason(xml));
            }
        }
    }

    /** A disabled test has a message. A failed assumption has a stack trace. */
    private static String reason(XMLStreamReader skipped) throws XMLStreamException {
        String message = skipped.getAttributeValue(null, "message");
        String text = message == null ? skipped.getElementText() : message;
        return PREAMBLE.matcher(text.lines().findFirst().orElse("gives no reason"))
                .replaceFirst("");
    }
}
