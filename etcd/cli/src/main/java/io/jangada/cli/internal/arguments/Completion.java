// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.arguments;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Scripts that complete a program's commands and flags in a shell. Each follows the words before the cursor as far as they are commands,
 * and offers the words that may come next.
 *
 * @param program the program's name
 * @param words the words that may follow each command. The key is the path of the command, joined with slashes; it is empty for the program
 *     itself
 */
public record Completion(String program, Map<String, List<String>> words) {
    /** The completions for the commands of {@code root} that are not hidden, and for their flags. */
    public static Completion of(String program, CommandSpec root) {
        var words = new LinkedHashMap<String, List<String>>();
        add(words, "", root);
        return new Completion(program, words);
    }

    private static void add(Map<String, List<String>> words, String path, CommandSpec command) {
        var here = new ArrayList<String>();
        words.put(path, here);
        for (CommandLine subcommand : command.subcommands().values().stream().distinct()
                .toList()) {
            CommandSpec spec = subcommand.getCommandSpec();
            if (!spec.usageMessage().hidden()) {
                here.add(spec.name());
                add(words, path + "/" + spec.name(), spec);
            }
        }
        command.options().stream().map(OptionSpec::longestName).sorted().forEach(here::add);
    }

    private String cases(String one) {
        return words.entrySet().stream()
                .map(entry -> one.formatted(entry.getKey(), String.join(" ", entry.getValue())))
                .collect(Collectors.joining());
    }

    private String paths(String separator) {
        return words.keySet().stream().filter(path -> !path.isEmpty())
                .collect(Collectors.joining(separator));
    }

    public String bash() {
        return """
                _%1$s() {
                  local word path="" all=""
                  for word in "${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
                    case "$path/$word" in
                    %2$s) path="$path/$word" ;;
                    esac
                  done
                  case "$path" in
                %3$s  esac
                  COMPREPLY=($(compgen -W "$all" -- "${COMP_WORDS[COMP_CWORD]}"))
                }
                complete -o default -F _%1$s %1$s
                """.formatted(program, paths(" | "), cases("  \"%s\") all=\"%s\" ;;\n"));
    }

    public String zsh() {
        return """
                #compdef %1$s
                _%1$s() {
                  local word walked="" all=""
                  for word in "${(@)words[2,CURRENT-1]}"; do
                    case "$walked/$word" in
                    %2$s) walked="$walked/$word" ;;
                    esac
                  done
                  case "$walked" in
                %3$s  esac
                  compadd -- ${=all}
                  _files
                }
                if [ "$funcstack[1]" = "_%1$s" ]; then _%1$s "$@"; else compdef _%1$s %1$s; fi
                """.formatted(program, paths(" | "), cases("  \"%s\") all=\"%s\" ;;\n"));
    }

    public String fish() {
        return """
                function __%1$s_words
                  set -l walked ""
                  for word in (commandline -opc)[2..-1]
                    if contains -- "$walked/$word" %2$s
                      set walked "$walked/$word"
                    end
                  end
                  switch "$walked"
                %3$s  end
                end
                complete -c %1$s -a '(__%1$s_words)'
                """.formatted(program, paths(" "),
                cases("    case \"%s\"\n      string split \" \" -- \"%s\"\n"));
    }

    public String powershell() {
        return """
                Register-ArgumentCompleter -Native -CommandName %1$s -ScriptBlock {
                  param($begun, $line, $cursor)
                  $all = @{
                %2$s  }
                  $walked = ""
                  foreach ($word in $line.CommandElements | Select-Object -Skip 1) {
                    if ($all.ContainsKey("$walked/$word")) { $walked = "$walked/$word" }
                  }
                  $all[$walked] -split " " | Where-Object { $_ -like "$begun*" }
                }
                """.formatted(program, cases("    \"%s\" = \"%s\"\n"));
    }
}
