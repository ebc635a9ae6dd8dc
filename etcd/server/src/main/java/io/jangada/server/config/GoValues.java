// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Values in the syntax of Go's flags and of its YAML. */
final class GoValues {
    /**
     * Hexadecimal, binary, octal or decimal digits. An underscore may stand before each digit but the first (Go: strconv.ParseInt, base 0).
     */
    private static final Pattern NUMBER = Pattern.compile("([+-]?)(?:0[xX]((?:_?[0-9a-fA-F])+)"
            + "|0[bB]((?:_?[01])+)|0[oO]?((?:_?[0-7])+)|(0|[1-9](?:_?[0-9])*))");
    private static final int[] BASES = {16, 2, 8, 10};
    /** YAML's numbers with a point or an exponent (go-yaml: yamlStyleFloat). */
    private static final Pattern YAML_FLOAT = Pattern
            .compile("[-+]?(\\.[0-9]+|[0-9]+(\\.[0-9]*)?)([eE][-+]?[0-9]{1,3})?");
    private static final BigInteger MAX = BigInteger.valueOf(Long.MAX_VALUE);

    private GoValues() {}

    /**
     * Parses {@code 1 t T true TRUE True} and the corresponding words for false.
     *
     * @throws ConfigException if {@code text} is none of them
     */
    static boolean bool(String flag, String text) throws ConfigException {
        return switch (text) {
            case "1", "t", "T", "true", "TRUE", "True" -> true;
            case "0", "f", "F", "false", "FALSE", "False" -> false;
            default -> throw new ConfigException(flag + " is \"" + text
                    + "\", must be true or false");
        };
    }

    /**
     * Parses an integer: decimal, or with the prefix {@code 0x}, {@code 0b}, {@code 0o} or {@code 0} in another base.
     *
     * @throws ConfigException if it is malformed, or does not fit into 64 bits
     */
    static long number(String flag, String text) throws ConfigException {
        return whole(text).filter(number -> number.bitLength() < Long.SIZE)
                .orElseThrow(() -> new ConfigException(
                        flag + " is \"" + text + "\", must be a whole number"))
                .longValue();
    }

    /**
     * Parses an integer without a sign. Values of 64 bits become the largest of 63 bits.
     *
     * @throws ConfigException if it is malformed, or does not fit into 64 bits
     */
    static long unsigned(String flag, String text) throws ConfigException {
        boolean hasSign = text.startsWith("-") || text.startsWith("+");
        return whole(text).filter(number -> !hasSign && number.bitLength() <= Long.SIZE)
                .orElseThrow(() -> new ConfigException(
                        flag + " is \"" + text + "\", must be a non-negative whole number"))
                .min(MAX).longValue();
    }

    private static Optional<BigInteger> whole(String text) {
        Matcher parts = NUMBER.matcher(text);
        if (!parts.matches()) {
            return Optional.empty();
        }
        for (int i = 0; i < BASES.length; i++) {
            String digits = parts.group(i + 2);
            if (digits != null) {
                return Optional.of(new BigInteger(
                        parts.group(1) + digits.replace("_", ""), BASES[i]));
            }
        }
        return Optional.empty();
    }

    /** Converts YAML's words for true and false to those of flags; other texts stay as they are. */
    static String yamlBool(String text) {
        return switch (text) {
            case "y", "Y", "yes", "Yes", "YES", "on", "On", "ON" -> "true";
            case "n", "N", "no", "No", "NO", "off", "Off", "OFF" -> "false";
            default -> text;
        };
    }

    /** An integer in YAML's syntax, such as {@code 8e9}, in decimal; empty if {@code text} is not one. */
    static Optional<String> yamlNumber(String text) {
        String plain = text.replace("_", "");
        Optional<BigInteger> whole = whole(plain);
        if (whole.isPresent() || !YAML_FLOAT.matcher(plain).matches()) {
            return whole.map(BigInteger::toString);
        }
        BigDecimal number = new BigDecimal(plain.endsWith(".") ? plain + "0" : plain);
        return number.stripTrailingZeros().scale() > 0
                ? Optional.empty()
                : Optional.of(number.toBigInteger().toString());
    }
}
