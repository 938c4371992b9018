using Akka.Actor;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;

namespace Raft.Specs.Released;

/// <summary>Continues from what <see cref="FrozenService"/> and the other frozen applications wrote.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class FrozenServiceSpecs
{
    public static TheoryData<string> Versions => Release.Since("0.6.0");

    public static TheoryData<string> TableVersions => Release.Since("0.7.0");

    [Theory]
    [MemberData(nameof(Versions))]
    public Task Logins_stay_valid_and_the_stored_digests_notice_only_a_changed_handler(string version) =>
        AssertTheServiceOpens(Release.Of(version).Folder);

    [Theory]
    [MemberData(nameof(Versions))]
    public Task A_placed_set_that_has_grown_has_its_writes_on_every_host(string version) =>
        AssertThePlacedSetOpens(Release.Of(version).Folder);

    [Theory]
    [MemberData(nameof(TableVersions))]
    public Task A_placed_set_of_tables_has_its_rows_and_receipts_on_every_host(string version) =>
        AssertThePlacedTablesOpen(Release.Of(version).Folder);

    [Fact]
    public async Task The_tables_of_this_build_and_of_each_release_keep_their_rows_receipts_and_pending_work()
    {
        using var present = TempFolder.Create("frozen");
        await FrozenTables.Run(present);

        foreach (var folder in Release.All.SkipWhile(one => one.Version != "0.7.0").Select(one => one.Folder))
            await AssertTheTablesOpen(folder);
        await AssertTheTablesOpen(present);
    }

    internal static async Task AssertTheTablesOpen(string frozen)
    {
        using var folder = TempFolder.Create("frozen");
        Folders.Copy(Path.Combine(frozen, FrozenTables.Folder), folder);
        await FrozenTables.Use<FrozenTables.Second>(folder, async (client, group) =>
        {
            Assert.Equal(1, await client.Send(new FrozenTables.Place("a", 1, Net: 10)));
            await Assert.ThrowsAsync<CommandFailedException>(() => client.Send(new FrozenTables.Place("d", 4, 10)));
            Assert.Equal(3, await client.Send(new FrozenTables.Place("e", 2, Net: 50)));

            var rows = await client.Read(new FrozenTables.All());
            Assert.Equal([(5, 7), (10, 19), (50, 7)], rows.Select(row => (row.Net, row.Vat)));
            Assert.All(rows, row => Assert.Equal(100 / row.Net, row.Share ?? (100 / row.Net)));
            Assert.Equal(
                FrozenStockroomSpecs.HasFill(frozen),
                group.Link.Tables!.Symptoms.Any(one => one.Sentence.Contains("fill of orders.Share")));
            var pending = Raft.AspNetCore.GroupSite.CoreOf(group)!.Applied.PendingWork;
            Assert.Equal((1, 2), (pending.TimerCount, pending.Effects.Count));
        });
    }

    internal static async Task AssertTheServiceOpens(string frozen)
    {
        var cookie = await File.ReadAllTextAsync(Path.Combine(frozen, FrozenService.Cookie));
        using var folder = TempFolder.Create("frozen");
        Folders.Copy(Path.Combine(frozen, FrozenService.Folder), folder);

        var refusal = await Assert.ThrowsAnyAsync<Exception>(() => FrozenService.Start(folder, price: 12));
        await using var service = await FrozenService.Start(folder, price: 10);

        Assert.Contains(ProblemCode.ReplayDiffers.Name(), refusal.Message);
        Assert.Equal(FrozenService.User, await service.WithKeys(keys => keys.Unprotect(cookie)));
        Assert.Equal(60, await service.Client.Send(new FrozenService.Sell()));
        var group = RaftGroups.Get(service.Services.GetRequiredService<ActorSystem>()).Find(FrozenService.Group)!;
        Assert.DoesNotContain(group.Problems(), problem => problem.Code == ProblemCode.ReplayDiffers);
    }

    internal static Task AssertThePlacedSetOpens(string frozen) => OnEachHost<Tally>(
        Path.Combine(frozen, FrozenPlacement.Folder),
        async (client, shard, host) => Assert.Equal((11 * shard) + host + 1, await client.Send(new Tally.Add(1))));

    internal static Task AssertThePlacedTablesOpen(string frozen) => OnEachHost<TableErrands>(
        Path.Combine(frozen, FrozenPlacement.TablesFolder),
        async (client, shard, host) =>
        {
            Assert.Equal(1, await client.Send(new TableErrands.NoteOnce($"{shard}")));
            Assert.Equal(2, await client.Send(new TableErrands.NoteOnce($"{10 * shard}")));
            Assert.Equal(3 + host, await client.Send(new TableErrands.NoteOnce($"from {host}")));
            Assert.Equal(
                [$"{shard}", $"{10 * shard}", .. Enumerable.Range(0, host + 1).Select(sender => $"from {sender}")],
                await client.Read(new Errands.AllNotes()));
        });

    /// <summary>Starts a copy of a placed set at new addresses, and checks each shard through each host.</summary>
    private static async Task OnEachHost<TMachine>(
        string frozen, Func<IRaftClient<TMachine>, int, int, Task> check, Func<string, Task>? operate = null)
        where TMachine : RaftMachine
    {
        using var folder = TempFolder.Create("frozen");
        Folders.Copy(frozen, folder);
        int[] ports = [.. Enumerable.Range(0, FrozenPlacement.Hosts).Select(_ => FreePort.Next())];
        var members = string.Join(',', ports.Select((port, host) => $"n{host}=127.0.0.1:{port}"));
        var settings = Path.Combine(folder, "appsettings.json");
        await File.WriteAllTextAsync(settings, """{ "raft": { "autopilot": { "enabled": true, "replicas": 3 } } }""");
        for (var host = 0; host < ports.Length; host++)
        {
            var moved = await CliRun.Run(
                "move", "--group", FrozenPlacement.Name, "--members", members, "--config", settings,
                "--set", $"raft:node=n{host}", "--data", Path.Combine(folder, $"n{host}"));
            Assert.True(moved.Code == 0, moved.Error);
        }

        await using var set = new PlacedHosts<TMachine>(folder, ports);
        await set.GrowTo(ports.Length);
        await set.Settled();
        await (operate?.Invoke(set.Root) ?? Task.CompletedTask);

        for (var shard = 1; shard <= FrozenPlacement.Shards; shard++)
        {
            for (var host = 0; host < ports.Length; host++)
                await check(await set.Client(host, shard), shard, host);
        }
    }
}
