using System.Text.Json.Nodes;
using Raft.Actors.Client;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Host.Cli;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;

namespace Raft.Specs.InProcess.Host.Cli;

/// <summary><c>raft restore</c> says what it does, and refuses what is evidently a slip.</summary>
public sealed class RestoreVerbSpecs : IDisposable
{
    private static readonly string OfStore = Release.Of("0.3.0").File("backup.raft");

    private readonly TempFolder _folder = TempFolder.Create("restore");

    private string Data => Path.Combine(_folder, "data");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_dry_run_prints_the_plan_and_changes_nothing()
    {
        var dry = await Store(OfStore, "--dry-run");

        Assert.Equal(0, dry.Code);
        Assert.Contains(Path.Combine(Data, "a"), dry.Output, StringComparison.Ordinal);
        Assert.Matches(
            @"node: +a\r?\nmembers: +a, b\r?\ntime: +20\d\d-.* UTC\r?\nfirst revision: \d{14}\r?\na would hold",
            dry.Output);
        Assert.Contains("--least-revision", dry.Error, StringComparison.Ordinal);
        Assert.False(Directory.Exists(Data));
    }

    [Fact]
    public async Task A_restore_prints_the_same_plan_and_a_dry_run_then_refuses_the_folder()
    {
        var done = await Store(OfStore, "--json", "--least-revision", "400408740063754");
        var again = await Store(OfStore, "--dry-run");

        var first = (long)JsonNode.Parse(done.Output)!["firstRevision"]!;
        Assert.True(first >= 400_408_740_063_754);
        Assert.Contains($"first revision: {first}", done.Error, StringComparison.Ordinal);
        Assert.Contains("15 digits", done.Error, StringComparison.Ordinal);
        Assert.Equal(2, again.Code);
        Assert.Contains("is not empty", again.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_log_and_a_recovery_name_the_term_of_the_last_write_apart_from_that_of_the_node()
    {
        using var backup = Backup.Open(File.OpenRead(OfStore));
        var last = backup.Snapshot.Snapshot;
        await Store(OfStore);
        string[] node = ["--data", Data, "--config", Path.Combine(_folder, "a.conf")];

        var log = await CliRun.Run(["log", .. node]);
        var recovery = await CliRun.Run(["recover", "--yes", "--json", .. node]);

        var result = JsonNode.Parse(recovery.Output)!;
        Assert.Contains($"is in the snapshot, and has term {last.Term}.", log.Error, StringComparison.Ordinal);
        Assert.Contains($"last write: term {last.Term}, index {last.Index}", recovery.Error, StringComparison.Ordinal);
        Assert.Equal($$"""{"term":{{last.Term}},"index":{{last.Index}}}""", result["lastWrite"]!.ToJsonString());
        Assert.True((long)result["term"]! > last.Term);
    }

    [Fact]
    public async Task A_clock_before_the_backups_own_restore_is_refused_also_by_a_recovery()
    {
        var file = Path.Combine(_folder, "ahead.raft");
        using (var backup = Backup.Open(File.OpenRead(OfStore)))
        {
            var (record, members) = (backup.Snapshot, backup.Configuration);
            var tomorrow = new Numbering(IsShort: true).First(members, backup.Index, DateTimeOffset.UtcNow.AddDays(1));
            var header = record.Snapshot with { Configuration = members.From(new PositionBase(1, tomorrow), 0) };
            await new Backup(record with { Snapshot = header }, backup.Image).SaveTo(file);
        }

        var refused = await Store(file);
        var isUntouched = !Directory.Exists(Data);
        var forced = await Store(file, "--force");
        var recovery =
            await CliRun.Run("recover", "--yes", "--data", Data, "--config", Path.Combine(_folder, "a.conf"));

        Assert.Equal((2, true, 0, 2), (refused.Code, isUntouched, forced.Code, recovery.Code));
        Assert.Contains("before an earlier restore of this data", refused.Error, StringComparison.Ordinal);
        Assert.Contains("before an earlier restore of this data", recovery.Error, StringComparison.Ordinal);
        Assert.Contains("ahead of the clock", forced.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1_800_000_000_000, "2027-01-15 08:00:00 UTC")]
    [InlineData(0, "an unknown time")]
    [InlineData(long.MaxValue, "an unknown time")]
    public async Task Verify_and_the_plan_show_the_history_and_the_time_of_a_backup(long takenMs, string time)
    {
        var file = Path.Combine(_folder, "b.raft");
        using (var old = Backup.Open(File.OpenRead(OfStore)))
            await new Backup(old.Snapshot with { History = new(7, 0), TakenMs = takenMs }, old.Image).SaveTo(file);

        var history = (string?)JsonNode.Parse((await CliRun.Run("verify", file, "--json")).Output)!["history"];

        Assert.Matches("^[0-9a-f]{16}$", history);
        Assert.All(
            [(await CliRun.Run("verify", file)).Error, (await Store(file, "--dry-run")).Output],
            text => Assert.Contains($"of history {history}, taken at {time}", text, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("on", "all", true)]
    [InlineData("on", "none", false)]
    [InlineData("off", "all", false)]
    public async Task Restore_and_recover_say_how_to_keep_autopilot_from_founding(
        string autopilot, string founders, bool isTold)
    {
        var settings = Write("shop.json", $$"""
            { "raft": { "node": "a", "founders": "{{founders}}", "autopilot": { "enabled": "{{autopilot}}" } } }
            """);
        string[] node =
            ["--config", settings, "--group", "shop", "--data", Data, "--set", "raft:members:a=127.0.0.1:9001"];

        CliRun[] runs =
            [await CliRun.Run(
                ["restore", OfStore, "--force", .. node]), await CliRun.Run(["recover", "--yes", .. node])];

        Assert.All(runs, run => Assert.True(run.Code == 0, run.Error));
        Assert.All(runs, run => Assert.Equal(isTold, run.Error.Contains("\"none\"", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_journal_refuses_the_backup_of_a_store()
    {
        string[] words = ["restore", OfStore, "--group", "journal", "--data", Data, "--dry-run"];

        var (refused, forced) = (await CliRun.Run(words), await CliRun.Run([.. words, "--force"]));

        Assert.Equal((2, 0), (refused.Code, forced.Code));
        Assert.Contains("store, and the group journal is a journal", refused.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_lone_appsettings_file_gets_that_of_its_environment()
    {
        var usual = Write("appsettings.json", """{ "raft": { "dataFolder": "somewhere" } }""");
        var staging = Write(
            "appsettings.Staging.json", $$"""{ "raft": { "dataFolder": "{{Data.WithSlashes()}}" } }""");
        string[] words = ["restore", OfStore, "--config", usual, "--group", "journal", "--dry-run", "--force"];

        var named = await CliRun.Run([.. words, "--environment", "Staging"]);
        var other = await CliRun.Run([.. words, "--environment", "Production"]);

        Assert.Contains($"read {usual} and {staging}", named.Error, StringComparison.Ordinal);
        Assert.Contains(Data, named.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("is relative", named.Error, StringComparison.Ordinal);
        Assert.Contains("did not read appsettings.Staging.json", other.Error, StringComparison.Ordinal);
        Assert.Contains(
            $"is relative, and means {Path.GetFullPath("somewhere")} here", other.Error, StringComparison.Ordinal);
        Assert.Equal([usual, usual], SettingsFiles.Of([usual, usual], "Staging").Read);
    }

    private Task<CliRun> Store(string file, params string[] more) => CliRun.Run(
    [
        "restore", file, "--data", Data, .. more, "--config",
        Write("a.conf", """raft { node = a, members { a = "127.0.0.1:9001", b = "127.0.0.1:9002" } }"""),
    ]);

    private string Write(string name, string text)
    {
        var path = Path.Combine(_folder, name);
        File.WriteAllText(path, text);
        return path;
    }
}
