// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.console;

import com.microsoft.playwright.Page;
import java.awt.image.BufferedImage;
import java.awt.image.DataBuffer;
import java.awt.image.IndexColorModel;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import javax.imageio.IIOImage;
import javax.imageio.ImageIO;
import javax.imageio.ImageTypeSpecifier;
import javax.imageio.ImageWriter;
import javax.imageio.metadata.IIOMetadata;
import javax.imageio.metadata.IIOMetadataNode;
import javax.imageio.stream.ImageOutputStream;

/** Screenshots of one size, as a GIF that repeats. For the test's thread. */
final class Animation {
    private static final String FORMAT = "javax_imageio_gif_image_1.0";
    /** The last place of the palette. A pixel that has not changed is transparent, which keeps the file small. */
    private static final int UNCHANGED = 255;

    private final List<Frame> frames = new ArrayList<>();

    private record Frame(BufferedImage image, Duration shown) {}

    /** Adds what {@code page} shows now. */
    void add(Page page, Duration shown) {
        try {
            frames.add(new Frame(ImageIO.read(new ByteArrayInputStream(page.screenshot())), shown));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    void write(Path file) throws IOException {
        int[] palette = palette();
        IndexColorModel colours = new IndexColorModel(8, palette.length, palette, 0, false,
                UNCHANGED, DataBuffer.TYPE_BYTE);
        Map<Integer, Integer> places = new HashMap<>();
        ImageWriter writer = ImageIO.getImageWritersByFormatName("gif").next();
        Files.createDirectories(file.getParent());
        Files.deleteIfExists(file);
        try (ImageOutputStream out = ImageIO.createImageOutputStream(file.toFile())) {
            writer.setOutput(out);
            writer.prepareWriteSequence(null);
            int[] before = {};
            for (Frame frame : frames) {
                int[] pixels = pixels(frame.image());
                int[] indexes = new int[pixels.length];
                for (int i = 0; i < pixels.length; i++) {
                    indexes[i] = i < before.length && before[i] == pixels[i]
                            ? UNCHANGED
                            : places.computeIfAbsent(pixels[i], colour -> nearest(palette, colour));
                }
                BufferedImage image = new BufferedImage(frame.image().getWidth(),
                        frame.image().getHeight(), BufferedImage.TYPE_BYTE_INDEXED, colours);
                image.getRaster().setPixels(0, 0, image.getWidth(), image.getHeight(), indexes);
                writer.writeToSequence(
                        new IIOImage(image, null, timing(writer, image, frame.shown())), null);
                before = pixels;
            }
            writer.endWriteSequence();
        }
    }

    private static int[] pixels(BufferedImage image) {
        return image.getRGB(0, 0, image.getWidth(), image.getHeight(), null, 0, image.getWidth());
    }

    /* The most frequent colours, from a sample of the pixels. */
    private int[] palette() {
        Map<Integer, Integer> counts = new HashMap<>();
        for (Frame frame : frames) {
            int[] pixels = pixels(frame.image());
            for (int i = 0; i < pixels.length; i += 7) {
                counts.merge(pixels[i], 1, Integer::sum);
            }
        }
        return Arrays.copyOf(counts.entrySet().stream()
                .sorted(Map.Entry.<Integer, Integer>comparingByValue().reversed()).limit(UNCHANGED)
                .mapToInt(Map.Entry::getKey).toArray(), UNCHANGED + 1);
    }

    private static int nearest(int[] palette, int colour) {
        return IntStream.range(0, UNCHANGED).boxed()
                .min(Comparator.comparingInt(place -> IntStream.of(0, 8, 16)
                        .map(shift -> Math
                                .abs(((palette[place] >> shift) & 255) - ((colour >> shift) & 255)))
                        .sum()))
                .orElseThrow();
    }

    /* The names are those of "GIF Metadata Format Specification" in the documentation of javax.imageio.metadata. */
    private static IIOMetadata timing(ImageWriter writer, BufferedImage image, Duration shown)
            throws IOException {
        IIOMetadataNode control = new IIOMetadataNode("GraphicControlExtension");
        Map.of("disposalMethod", "doNotDispose", "userInputFlag", "FALSE", "transparentColorFlag",
                "TRUE", "transparentColorIndex", Integer.toString(UNCHANGED), "delayTime",
                Long.toString(shown.toMillis() / 10)).forEach(control::setAttribute);
        IIOMetadataNode forEver = new IIOMetadataNode("ApplicationExtension");
        forEver.setAttribute("applicationID", "NETSCAPE");
        forEver.setAttribute("authenticationCode", "2.0");
        forEver.setUserObject(new byte[]{1, 0, 0});
        IIOMetadataNode extensions = new IIOMetadataNode("ApplicationExtensions");
        extensions.appendChild(forEver);
        IIOMetadataNode root = new IIOMetadataNode(FORMAT);
        root.appendChild(control);
        root.appendChild(extensions);
        IIOMetadata metadata = writer
                .getDefaultImageMetadata(new ImageTypeSpecifier(image), null);
        metadata.mergeTree(FORMAT, root);
        return metadata;
    }
}
