using System.CommandLine;
using Raft.Actors.Protocol;
using Raft.Host.Api;
using Raft.Host.Cli;
using Raft.Specs.InProcess.Host.Http;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Host.Cli;

/// <summary>No command takes the response of a proxy or of an application's middleware for that of a node.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class ForeignResponseSpecs : HttpFixture
{
    private const string Page = "<html>Sign in</html>";

    /// <summary>Commands that only ask for the status.</summary>
    private static readonly string[] Looks = ["status", "top --once --interval 100ms"];

    private static readonly string[] Reads =
    [
        "get a", "show", "watch", "members", "log", "promote node-1", "backup FILE", "user list", "quota list",
        "bootstrap",                            // it begins with a dry run
    ];

    private static readonly string[] Writes =
    [
        "set a 1", "delete a", "delete a --prefix", "txn delete·a", "add node-4 127.0.0.1:9004", "remove node-1",
        "transfer", "snapshot", "reset node-2", "user add ana", "user grant ana admin", "user revoke ana admin",
        "user token ana", "user remove ana", "quota set a 1MiB", "quota remove a", "hold", "hold --release",
    ];

    private static readonly string[] OfMachines =
    [
        "clock", "clock --reset", "failures", "failures --dismiss", "activate 2", "tables", "tables --drop-index a:B",
        "tables --cancel-job 7", "export --output FILE", "correct FIX --reason test",
    ];

    private static IEnumerable<string> All => Looks.Concat(Reads).Concat(Writes).Append("hash");

    [Fact]
    public void These_specs_have_every_command_that_asks_a_cluster()
    {
        // The prompt sends the requests of get, set, delete and show.
        var untested = Names(CommandLine.Root(), "")
            .Where(name => name != "shell "
                && !All.Concat(OfMachines).Any(line => $"{line} ".StartsWith(name, StringComparison.Ordinal)));

        Assert.Empty(untested);

        static IEnumerable<string> Names(Command command, string name) => command is ClientVerb
            ? [name]
            : command.Subcommands.SelectMany(below => Names(below, $"{name}{below.Name} "));
    }

    [Theory]
    [InlineData(200, "text/html", Page, ExitCode.Unknown)]
    [InlineData(200, "application/json", "{}", ExitCode.Unknown)]
    [InlineData(200, "application/json", "null", ExitCode.Unknown)]
    [InlineData(200, null, "", ExitCode.Unknown)]
    [InlineData(500, "application/problem+json", """{"type":"x","title":"t","status":500,"detail":"d"}""", 4)]
    [InlineData(404, "text/html", Page, ExitCode.Unavailable)]
    public async Task Each_command_fails_and_quotes_the_response(int status, string? type, string body, int forWrites)
    {
        await using var proxy = await SpecProxy.Start((through, context) => context.Request.Path == "/v1/status"
            ? through.Forward(context, Client.BaseAddress!)
            : SpecProxy.Answer(context, status, type, body));

        foreach (var command in Reads.Concat(Writes))
        {
            var result = await Run(command, proxy.Address, "60s");

            var code = Writes.Contains(command) ? forWrites : ExitCode.Unavailable;
            Assert.Equal((command, code, ""), (command, result.Code, result.Output));
            Assert.Contains(body.Length > 0 ? $"'{body}'" : "an empty body", result.Error, StringComparison.Ordinal);
            Assert.NotEqual(ExitCode.Done, (await Run($"{command} --json", proxy.Address, "60s")).Code);
        }

        Assert.NotEqual(ExitCode.Done, (await Run("hash", proxy.Address, "60s")).Code);
    }

    [Fact]
    public async Task The_commands_for_the_machine_of_an_application_quote_the_response_too()
    {
        await using var proxy = await SpecProxy.Start((through, context) =>
        {
            var path = context.Request.Path.Value!;
            if (path.EndsWith("/v1/dashboard", StringComparison.Ordinal))
                return SpecProxy.Answer(context, 200, "application/json", """{"node":"n","nodes":{"n":""}}""");
            return path.EndsWith("/v1/status", StringComparison.Ordinal)
                ? through.Forward(context, Client.BaseAddress!, "/v1/status")
                : SpecProxy.Answer(context, 200, "text/html", Page);
        });

        foreach (var command in OfMachines)
        {
            var result = await Run($"{command} --group bank", proxy.Address, "60s");

            Assert.True(result is { Code: not ExitCode.Done, Output: "" }, $"{command}: {result}");
            Assert.Contains($"'{Page}'", result.Error, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Without_any_node_behind_the_address_each_command_quotes_what_answers_there()
    {
        await using var proxy = await SpecProxy.Start(
            (_, context) => SpecProxy.Answer(context, 200, "text/html", Page + new string('x', 5000)));

        // A command tries until its timeout, and on a busy machine it may get no response in that time.
        var results = await Task.WhenAll(All.Select(command => Wait.For(
            $"raft {command} quotes the page", () => Run(command, proxy.Address, "1s"),
            result => result.Code == ExitCode.Done || result.Error.Contains(Page, StringComparison.Ordinal))));

        Assert.DoesNotContain(results, result => result.Code is ExitCode.Done or ExitCode.NotFound);
        Assert.DoesNotContain(results, result => result.Error.Length > 600);
    }

    [Theory]
    [InlineData("backup FILE", "application/octet-stream", Page, Page)]
    [InlineData("watch", "text/event-stream", "data: hello\n\n", "hello")]
    public async Task The_right_content_type_is_not_enough(string command, string type, string body, string quote)
    {
        await using var proxy = await SpecProxy.Start((through, context) =>
            context.Request.Path.Value is "/v1/backup" or "/v1/watch"
                ? SpecProxy.Answer(context, 200, type, body)
                : through.Forward(context, Client.BaseAddress!));

        var result = await Run(command, proxy.Address, "60s");

        Assert.Equal(ExitCode.Unavailable, result.Code);
        Assert.Contains($"'{quote}'", result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("remove node-1")]
    [InlineData("add node-4 127.0.0.1:9004")]
    [InlineData("add node-1 127.0.0.1:9001 --learner")]
    public async Task A_change_of_the_members_is_done_only_if_the_response_shows_it(string command)
    {
        Status = Status! with { Configuration = ClusterConfiguration.Of(new Member(new("node-1"), "127.0.0.1:9001")) };
        await using var cache = await SpecProxy.Start((through, context) =>
        {
            context.Request.Method = "GET";
            var isChange = context.Request.Path.StartsWithSegments("/v1/members");
            return through.Forward(context, Client.BaseAddress!, isChange ? "/v1/members" : context.Request.Path);
        });

        var result = await Run(command, cache.Address, "60s");

        Assert.Equal((ExitCode.Unknown, ""), (result.Code, result.Output));
        Assert.Contains("does not show the change", result.Error, StringComparison.Ordinal);
    }

    private static async Task<CliRun> Run(string command, string address, string timeout)
    {
        using var folder = TempFolder.Create("foreign");
        var fix = Path.Combine(folder, "fix.jsonl");
        await File.WriteAllTextAsync(fix, """{"rows":[{"table":"a","key":1,"before":1,"after":2}]}""");
        var words = command.Split(' ').Select(word =>
            word == "FILE" ? Path.Combine(folder, "backup.raft") : word == "FIX" ? fix : word.Replace('·', ' '));
        return await CliRun.Run([.. words, "--nodes", address, "--timeout", timeout]).WaitAsync(Wait.Limit);
    }
}
