using Raft.Specs.Rules.Tidy;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Host.Cli;

public sealed class CommandLineSpecs
{
    private static readonly string[] Verbs =
        [.. Raft.Host.Cli.CommandLine.Root().Subcommands.Select(verb => verb.Name)];

    private static readonly string[] OfAClone =
        [.. Raft.Host.Cli.CloneVerb.All().Select(verb => verb.Name)];

    [Fact]
    public async Task Help_names_every_verb_and_what_the_exit_codes_mean()
    {
        var help = await CliRun.Run("--help");

        Assert.Equal((0, ""), (help.Code, help.Error));
        Assert.All(Verbs, verb => Assert.Contains($"\n  {verb} ", help.Output, StringComparison.Ordinal));
        Assert.All(help.Output.Split('\n'), line => Assert.InRange(line.Length, 0, 80));
        Assert.Contains("4  outcome unknown", help.Output, StringComparison.Ordinal);
        Assert.Equal(help, await CliRun.Run());
    }

    [Fact]
    public async Task The_help_of_a_verb_has_examples()
    {
        foreach (var verb in Verbs)
        {
            var help = await CliRun.Run(verb, "--help");

            Assert.Equal(0, help.Code);
            Assert.Contains($"Examples:\n  ", help.Output, StringComparison.Ordinal);
            Assert.Contains($"raft {verb}", help.Output, StringComparison.Ordinal);
            Assert.Contains("Exit codes: raft help", help.Output, StringComparison.Ordinal);
            Assert.All(help.Output.Split('\n'), line => Assert.InRange(line.TrimEnd().Length, 0, 80));
        }
    }

    [Fact]
    public async Task Every_example_in_the_help_is_valid()
    {
        foreach (var verb in Verbs)
        {
            var help = (await CliRun.Run(verb, "--help")).Output.Replace(" \\\n", "", StringComparison.Ordinal);
            foreach (var example in help[help.IndexOf("Examples:", StringComparison.Ordinal)..].Split('\n').Skip(1)
                .TakeWhile(line => line.Length > 0))
            {
                // The text before a comment, a pipe or a redirection.
                var words = example.Split('#', '|', '<', '>', ';')[0].Split(' ', StringSplitOptions.RemoveEmptyEntries);
                var start = Array.IndexOf(words, "raft") + 1;
                if (start > 0)
                    Assert.Empty(Raft.Host.Cli.CommandLine.Root().Parse(words[start..]).Errors);
            }
        }
    }

    [Fact]
    public async Task Verbs_that_ask_the_cluster_have_a_JSON_option_and_list_their_own_options_first()
    {
        foreach (var verb in Verbs.Except(
            ["demo", "node", "completion", "lab", "controller", "user", "quota", "undo", .. OfAClone]))
            Assert.Contains("\n  --json ", (await CliRun.Run(verb, "--help")).Output, StringComparison.Ordinal);

        var help = (await CliRun.Run("watch", "--help")).Output;
        Assert.True(
            help.IndexOf("--exact", StringComparison.Ordinal) < help.IndexOf("--nodes", StringComparison.Ordinal));
        Assert.Contains("Reconnects to another node", help, StringComparison.Ordinal);
        Assert.DoesNotContain(
            "Reconnects to another node", (await CliRun.Run("--help")).Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("[suggest:2]", "st", "status")]
    [InlineData("[suggest:10]", "watch --ex", "--exact")]
    [InlineData("[suggest:11]", "completion ", "fish")]
    [InlineData("[suggest:20]", "get a --consistency ", "linearizable")]
    [InlineData("[suggest:13]", "log --format ", "raftos")]
    [InlineData("[suggest:18]", "bench --transport ", "akka")]
    public async Task Tab_suggests_the_valid_words_at_the_cursor(string directive, string line, string offered)
    {
        var result = await CliRun.Run(directive, line);

        Assert.Equal((0, ""), (result.Code, result.Error));
        Assert.Contains(offered, result.Output.Split('\n'));
        Assert.DoesNotContain("/?", result.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_an_answer_and_without_a_node_option_the_error_says_what_to_do()
    {
        var named = await CliRun.Run("get", "ana", "--nodes", $"127.0.0.1:{FreePort.Next()}");

        Assert.Equal(3, named.Code);
        Assert.Single(named.Error.TrimEnd().Split('\n'));
    }

    [Theory]
    [InlineData("sett", "raft: there is no command 'sett'; did you mean set?\nTry: raft --help\n")]
    [InlineData("stauts", "raft: there is no command 'stauts'; did you mean status?\nTry: raft --help\n")]
    [InlineData("put", "raft: there is no command 'put'; did you mean set?\nTry: raft --help\n")]
    [InlineData("del", "raft: there is no command 'del'; did you mean delete?\nTry: raft --help\n")]
    [InlineData("ls", "raft: there is no command 'ls'; did you mean show?\nTry: raft --help\n")]
    [InlineData("frobnicate", "raft: there is no command 'frobnicate'\nTry: raft --help\n")]
    public async Task An_unknown_verb_is_exit_code_2(string verb, string message)
    {
        Assert.Equal(new CliRun(2, "", message), await CliRun.Run(verb));
    }

    [Theory]
    [InlineData("options come after the command: raft get --json …", "get", "--json", "get", "ana")]
    [InlineData("there is no option '--jsn'; did you mean --json?", "get", "get", "ana", "--jsn")]
    [InlineData("there is no command 'lab elction'; did you mean election?", "lab", "lab", "elction")]
    [InlineData("Required argument 'KEY' missing for command: 'store'.", "controller store", "controller", "store")]
    public async Task A_misspelled_word_is_answered_with_a_suggestion_and_the_help_to_read(
        string message, string verb, params string[] line)
    {
        Assert.Equal(new CliRun(2, "", $"raft: {message}\nTry: raft {verb} --help\n"), await CliRun.Run(line));
    }

    [Fact]
    public async Task Help_is_also_a_verb()
    {
        Assert.Equal(await CliRun.Run("--help"), await CliRun.Run("help"));
        Assert.Equal(await CliRun.Run("watch", "--help"), await CliRun.Run("help", "watch"));
    }

    [Fact]
    public async Task Help_settings_prints_every_setting_of_a_node()
    {
        var printed = (await CliRun.Run("help", "settings")).Output;

        var settings = Settings.Of("Raft.Actors").Concat(Settings.Of("Raft.Host")).ToList();
        Assert.True(settings.Count > 100);
        Assert.All(settings, setting => Assert.Contains(
            $"{setting.Path.Split('.')[^1]} {(setting.Default == "{}" ? "{}" : "= " + setting.Default)}", printed,
            StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("completion", "tcsh")]
    [InlineData("get")]
    [InlineData("get", "a", "b")]
    [InlineData("get", "a", "--frob")]
    [InlineData("set")]
    [InlineData("node")]
    [InlineData("demo", "--nodes", "6")]
    [InlineData("demo", "--nodes", "none")]
    public async Task An_invalid_command_line_is_reported_in_one_line_with_the_help_to_read(params string[] line)
    {
        var result = await CliRun.Run(line);

        Assert.Equal((2, ""), (result.Code, result.Output));
        Assert.Equal(2, result.Error.TrimEnd().Split('\n').Length);
        Assert.EndsWith($"Try: raft {line[0]} --help\n", result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("get", "a", "--timeout", "soon")]
    [InlineData("get", "a", "--timeout", "0s")]
    [InlineData("get", "a", "--nodes", ",")]
    [InlineData("get", "a", "--nodes", "ftp://x")]
    [InlineData("set", "a", "b", "--if-index", "-1")]
    public async Task An_invalid_value_is_exit_code_2(params string[] line)
    {
        var result = await CliRun.Run(line);

        Assert.Equal((2, ""), (result.Code, result.Output));
        Assert.Single(result.Error.TrimEnd().Split('\n'));
    }
}
