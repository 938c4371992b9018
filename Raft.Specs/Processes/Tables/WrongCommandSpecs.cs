using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Raft.Actors.Machines;
using Raft.Specs.Processes.Shipped;
using Raft.Specs.Rules.Docs;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Processes.Tables;

/// <summary>Three processes under load, and an operator who types the runbook's steps for a wrong command.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed partial class WrongCommandSpecs : IAsyncDisposable, IAsyncLifetime
{
    private const string Heading = "## A wrong command or release has damaged rows";

    private readonly OrderProcesses _shop = new();
    private readonly Queue<string> _steps = new(Blocks()
        .Matches(Document.At("Raft.Actors/docs/runbook.md").Text.Split(Heading)[1].Split("\n## ")[0])
        .Select(block => block.Groups[1].Value));

    private string Backups => Path.Combine(_shop.Folder, "backups");

    private static string Now => RestorePoint.TextOf(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());

    public Task InitializeAsync() => Task.CompletedTask;

    public ValueTask DisposeAsync() => _shop.DisposeAsync();

    // This version of xUnit calls only its own interface.
    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    [ProgramFact("sqlite3")]
    public async Task The_rows_return_without_a_pause_and_after_the_loss_of_all_disks_the_service_does()
    {
        // It deletes the paid orders, and takes the price of the others.
        var release = OrderService.Compile(
            _shop.Folder,
            "/*index*/",
            """[RaftType("reprice")] public sealed record Reprice(string Id, string? Also) : IRaftCommand;""",
            "/*steps*/", """
                Command((Reprice one) =>
                {
                    orders.Remove(one.Also ?? "");
                    if (orders[one.Id].Stage == Stage.Paid)
                        orders.Remove(one.Id);
                    else
                        orders.Set(one.Id, orders[one.Id] with { Net = 0 });
                });
                """,
            "app.MapRaft(\"/raft\").AllowAnonymous();", """
                app.MapPost("/reprice", (Reprice command) => Send(command));
                app.MapRaft("/raft").AllowAnonymous().AllowCorrections("anyone");
                """,
            "builder.Services.AddHealthChecks();", """
                builder.Services.AddHealthChecks();
                builder.Services.AddAuthorizationBuilder().AddPolicy("anyone", all => all.RequireAssertion(_ => true));
                """);
        _shop.Hocon = $"raft.backup {{ every = 1h, log = 1s, folder = \"{Backups}\" }}";
        await _shop.Found(release);
        await _shop.UnderLoad(() => Wait.Until("there is a backup", async () => await Has(Now, orLater: true)));
        await _shop.UnderLoad(() => Task.CompletedTask);

        await _shop.UnderLoad(TakeBackAMistake);

        // The step for going back as a whole, after a loss of all disks under load.
        var (acknowledged, time) = (_shop.Acknowledged.ToDictionary(), Now);
        await _shop.UnderLoad(() => Wait.Until("the log has those orders", () => Has(time)));
        _shop.Acknowledged = new(acknowledged);
        Assert.Contains("raft restore /backups --at 2027-01-31T14:02Z --config", _steps.Dequeue());
        await _shop.Restore(Backups, release, "--at", time);
        Assert.Empty(_steps);
    }

    [GeneratedRegex("```(?:text|sql)\n(.*?)```", RegexOptions.Singleline)]
    private static partial Regex Blocks();

    [GeneratedRegex("\"[^\"]*\"|\\S+")]
    private static partial Regex Words();

    private async Task TakeBackAMistake()
    {
        var (from, ids) = (Now, _shop.Acknowledged.Keys.ToList());
        var (edited, deleted) = (FirstIn("Open"), FirstIn("Paid"));
        foreach (var id in ids.Except([deleted]))
            await _shop.Post("reprice", new { id, also = id == edited ? deleted : null });
        var to = Now;

        // Later work on a damaged row must stay, and only its price return, with the row that was deleted beside it.
        var reply = (await _shop.Post("refund", new { id = edited }))["order"]!.AsObject();
        reply["net"] = _shop.Acknowledged[edited]["net"]!.DeepClone();
        _shop.Acknowledged[edited] = reply;
        await Reaches(Now);

        Assert.Matches($"reprice\\|.*\\|{ids.Count}\n", await Type(from, to));
        Assert.Contains($"\"{edited}\" since", await Type(from, to));
        await Reaches(Now);
        var query = await File.ReadAllTextAsync(Path.Combine(Repository.Root, "Raft.Actors/samples/Tools/rest.sql"));
        await File.WriteAllTextAsync(Path.Combine(_shop.Folder, "rest.sql"), query.Replace("2027-01-31T14:05Z", to));
        await Type(from, to);

        Assert.Contains("SELECT DISTINCT", _steps.Dequeue());       // RunbookQuerySpecs runs that list

        // Undoing the same range again leaves the corrections alone.
        await Reaches(Now);
        var again = await CliRun.Run(
            "undo", Backups, "--from", from, "--to", "latest", "--output", Path.Combine(_shop.Folder, "again.jsonl"));
        Assert.Matches("reprice at .* cannot be taken back: correction by", again.Output);

        string FirstIn(string stage) => ids.First(id => $"{_shop.Acknowledged[id]["stage"]}" == stage);
    }

    private Task Reaches(string time) => Wait.Until("the log backup has that time", () => Has(time));

    /// <summary>Whether the files can restore a time, or with <paramref name="orLater"/> any time at all.</summary>
    private async Task<bool> Has(string time, bool orLater = false) =>
        await CliRun.Run("verify", Backups, "--json") is { Code: 0 } listed
        && JsonNode.Parse(listed.Output)!["histories"]![0]!["times"]!.AsArray()
            .Any(range => orLater || range!["to"]!.GetValue<DateTime>() >= DateTimeOffset.Parse(time, null));

    /// <summary>Runs the next block of the runbook, with the names and times of this service.</summary>
    private async Task<string> Type(string from, string to)
    {
        var output = "";
        foreach (var line in _steps.Dequeue().Split('\n', StringSplitOptions.TrimEntries).Where(one => one != ""))
        {
            string[] words = [.. Words().Matches(line).Select(word => Own(word.Value.Trim('"')))];
            if (words[0] == "sqlite3")
                output += await Tool.Run(_shop.Folder, "sh", "-c", line);
            else if (words[1] == "correct")
                output += (await _shop.Operate(words[1..^2])).Output;
            else if (await CliRun.Run(words[1..]) is var result)
                output += result.Code < 2 ? result.Output : throw new InvalidOperationException($"{line}: {result}");
        }

        return output;

        string Own(string word) => word switch
        {
            "/backups" => Backups,
            "2027-01-31T14:00Z" or "2027-01-31T14:03Z" => from,
            "2027-01-31T14:05Z" => to,
            _ => Path.GetExtension(word) is ".db" or ".jsonl" ? Path.Combine(_shop.Folder, word) : word,
        };
    }
}
