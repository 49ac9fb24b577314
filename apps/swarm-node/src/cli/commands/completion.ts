import { Argument } from "commander";
import type { CliIo } from "../../io/cli-io.ts";
import type { CliCommand } from "../context.ts";

/**
 * Each script passes the line up to the cursor to `swarm-node complete`. If that prints nothing, it
 * completes file names.
 */
const SCRIPTS = {
  bash: `_swarm_node() {
  local word _
  COMPREPLY=()
  while read -r word _; do
    # bash begins a new word after =.
    COMPREPLY+=("\${word#*=}")
  done < <(swarm-node complete -- "\${COMP_LINE:0:COMP_POINT}" 2>/dev/null)
}
complete -o default -F _swarm_node swarm-node
`,
  zsh: `#compdef swarm-node
_swarm-node() {
  local -a found
  found=(\${(f)"$(swarm-node complete -- "\${words[1,CURRENT-1]} $PREFIX" 2>/dev/null)"})
  found=("\${(@)found//:/\\\\:}")
  found=("\${(@)found/$'\\t'/:}")
  if (($#found)); then _describe swarm-node found; else compset -P '--*='; _files; fi
}
if [[ $funcstack[1] == _swarm-node ]]; then _swarm-node; else compdef _swarm-node swarm-node; fi
`,
  fish: `function __swarm_node
  swarm-node complete -- (commandline -cp | string collect) 2>/dev/null | string match '*'
  # fish completes file names for a command that it does not know.
  or complete -C "__swarm_node_files "(commandline -ct)
end
complete -c swarm-node -f -a '(__swarm_node)'
`,
} as const;

const HELP = `
Add the line for your shell to its startup file:

  ~/.bashrc                    eval "$(swarm-node completion bash)"
  ~/.zshrc, after compinit     eval "$(swarm-node completion zsh)"
  ~/.config/fish/config.fish   swarm-node completion fish | source`;

/** `completion`, and the hidden command that its scripts call. */
export function addCompletionCommands(program: CliCommand, io: CliIo): void {
  program
    .subcommand("completion", "print a shell completion script")
    .addArgument(new Argument("<shell>", "your shell").choices(Object.keys(SCRIPTS)))
    .addHelpText("after", HELP)
    .action((shell: keyof typeof SCRIPTS) => io.out(SCRIPTS[shell]));
  program
    .command("complete", { hidden: true })
    .description("print the words that complete a line, each with a tab and its description")
    .argument("<line>", "the command line up to the cursor")
    .action(async (line: string) => {
      const { complete } = await import("../complete.ts");
      for (const candidate of await complete(program, line, io)) {
        io.out(`${candidate.join("\t")}\n`);
      }
    });
}
