using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Specs.InProcess.Groups.Backups;
using Raft.Specs.InProcess.Groups.Shards.Placement;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Tables.History;

/// <summary>The log backup of a placed set on real hosts, none of which has all shards.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class PlacedUndoSpecs
{
    private const int Shards = 3, Deleted = 2000;

    [Fact]
    public async Task Deleted_rows_return_while_shards_move_and_no_later_write_is_lost()
    {
        await using var set = new PlacedHosts(size: 5, Shards)
        {
            Services = services => services.AddRaftClient<Notes>("bank"),
            OtherMachine = (akka, section) =>
                akka.WithRaftShards<Notes>("bank", Shards, section, request => ((IOfBook)request).Book),
        };
        var (folder, fix, count) = ($"{set.Shop.Folder}/backups".WithSlashes(), $"{set.Shop.Folder}/fix.jsonl", 0);
        set.Settings["backup:folder"] = folder;
        (set.Settings["backup:every"], set.Settings["backup:log"]) = ("1h", "1s");
        (set.Settings["snapshot:everyEntries"], set.Settings["snapshot:retainEntries"]) = ("20", "0");
        set.Shop.Map = app => app.MapGroup("/ops").MapRaft("/raft", adminPolicy: "admins")
            .RequireAuthorization("viewers").AllowCorrections("admins");
        await set.Found(0, 1, 2);
        await Write(0, Deleted + 100);
        var from = await ProvenTime();

        await set.Start(3, 4);
        await Task.WhenAll(set.Accounts.Select(book => ClientOf(1).Send(new Purge(book, Deleted))));
        for (var settled = set.Settled(); count < Deleted + 150 || !settled.IsCompleted;)
            await Write(count % 5, 1);
        await ProvenTime();
        var undo = await CliRun.Run(
            "undo", folder, "--from", from, "--to", "latest", "--command", "purge", "--output", fix);
        Assert.True(undo.Code == 0, $"{undo}");
        await Write(3, 1);
        await set.Online(0, "correct", fix, "--reason", "a wrong purge", "--group", "bank");

        Assert.Equal(set.Running, Enumerable.Range(0, Shards).SelectMany(set.HostsOf).Distinct().Order());
        await AllAreThere();

        // The restore of any shard begins another history, which gets a backup of its own.
        await set.Online(0, "restore", folder, "--at", await ProvenTime(), "--group", "bank-2", "--yes");
        await set.Settled();
        await AllAreThere();
        await Wait.For(
            "the new history has a backup", () => CliRun.Run("verify", folder),
            listed => listed.Code == 0 && listed.Output.Split("can restore 2").Length == 3);
        var old = (await CliRun.Run("verify", folder)).Output.Split("history ")[1][..16];
        var split = await CliRun.Run("export", folder, "--history", old, "--output", $"{set.Shop.Folder}/old.db");
        Assert.Contains("has no latest state", split.Error);
        split = await CliRun.Run(
            "undo", folder, "--history", old, "--from", from, "--to", "latest", "--output", $"{fix}.2");
        Assert.Contains("Undo each shard by itself", split.Error);

        IRaftClient<Notes> ClientOf(int host) => set.Shop[host].GetRequiredService<IRaftClient<Notes>>();

        async Task Write(int host, int rows)
        {
            await Task.WhenAll(set.Accounts.Select(book => ClientOf(host).Send(new Add(book, count, rows))));
            count += rows;
        }

        async Task AllAreThere() => Assert.All(
            await Task.WhenAll(set.Accounts.Select(book => ClientOf(4).Read(new Sum(book)))),
            sum => Assert.Equal(Enumerable.Range(0, count).Sum(), sum));

        // The first backup may be later than the time that was tried. Then the next try has a new one.
        async Task<string> ProvenTime()
        {
            var (time, tried) = (Now(), default(CliRun));
            await Wait.Until(
                "the log backup has the present time",
                async () =>
                {
                    time = tried?.Error.Contains("ends before") == true ? time : Now();
                    var output = $"{set.Shop.Folder}/{Guid.NewGuid():N}.db";
                    return (tried = await CliRun.Run("export", folder, "--at", time, "--output", output)).Code == 0;
                },
                () => $"{tried}");
            return time;
        }

        static string Now() => RestorePoint.TextOf(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
    }

    [Fact]
    public async Task The_log_of_the_other_shards_goes_on_while_the_first_has_no_majority()
    {
        await using var set = new PlacedHosts(size: 5, Shards)
        {
            Services = services => services.AddRaftClient<Notes>("bank"),
            OtherMachine = (akka, section) =>
                akka.WithRaftShards<Notes>("bank", Shards, section, request => ((IOfBook)request).Book),
        };
        var folder = set.Settings["backup:folder"] = $"{set.Shop.Folder}/backups".WithSlashes();
        (set.Settings["backup:every"], set.Settings["backup:log"]) = ("1h", "1s");
        await set.Found(0, 1, 2, 3, 4);
        await set.Settled();
        await Wait.Until("there is a full backup", () => Directory.Exists(folder) && Files("*.raft").Length > 0);
        var (lost, healthy) = (
            from one in set.HostsOf(0)
            from other in set.HostsOf(0)
            from shard in Enumerable.Range(1, Shards - 1)
            where one < other && set.HostsOf(shard).Except([one, other]).Count() > 1
            select (new[] { one, other }, shard)).First();

        await set.Stop(lost);
        var client = set.Shop[set.Running.First()].GetRequiredService<IRaftClient<Notes>>();
        await client.Send(new Add(set.Accounts[healthy], 4711, 1));

        await Wait.Until(
            "a log file has the write",
            () => Files("*.raftlog").Any(file => File.ReadAllBytes(file).AsSpan().IndexOf("\"Number\":4711"u8) >= 0));

        string[] Files(string pattern) => Directory.GetFiles(folder, pattern);
    }

    /// <summary>Virtual time waits for a target, so this needs the real half minute.</summary>
    [Fact]
    [Trait(SpecRun.Trait, SpecRun.Nightly)]
    public async Task The_log_goes_on_soon_after_an_upload_of_each_host_has_hung()
    {
        var bucket = new Bucket();
        await using var set = new PlacedHosts(size: 3, shards: 1)
        {
            Services = services => services.AddSingleton<IRaftBackupTarget>(bucket),
            OtherMachine = (akka, section) =>
                akka.WithRaftShards<Notes>("bank", 1, section, request => ((IOfBook)request).Book),
        };
        (set.Settings["backup:every"], set.Settings["backup:log"]) = ("1h", "1s");
        await set.Found(0, 1, 2);
        await Wait.Until("a log file follows the first backup", () => bucket.Saved.Count > 2);

        bucket.Hangs = true;
        await Wait.Until("each host may have tried", () => bucket.Hung >= 3);
        (bucket.Hangs, var before) = (false, bucket.Saved.Count);

        await Wait.Until("another file arrives", () => bucket.Saved.Count > before);
    }

    private interface IOfBook
    {
        string Book { get; }
    }

    [RaftType("add")]
    private sealed record Add(string Book, int First, int Rows) : IRaftCommand, IOfBook;

    [RaftType("purge")]
    private sealed record Purge(string Book, int Rows) : IRaftCommand, IOfBook;

    [RaftType("sum")]
    private sealed record Sum(string Book) : IRaftQuery<int>, IOfBook;

    private sealed record Note([RaftIndex(UniqueInShard = true)] int Number, string Text);

    private sealed class Notes : RaftTableMachine
    {
        public Notes()
        {
            var notes = Table<int, Note>("notes");
            Command((Add add) =>
                Enumerable.Range(add.First, add.Rows).ToList().ForEach(id => notes.Set(id, new(id, add.Book))));
            Command((Purge purge) => Enumerable.Range(0, purge.Rows).ToList().ForEach(id => notes.Remove(id)));
            Query((Sum _) => notes.Seek(note => note.Number).Sum(note => note.Value.Number), inBackground: true);
        }
    }
}
