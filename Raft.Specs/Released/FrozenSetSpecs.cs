using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;
using static Raft.Specs.Released.Errands;

namespace Raft.Specs.Released;

/// <summary>Sets of <see cref="Errands"/> without placement. README.md says how each was made.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class FrozenSetSpecs : IAsyncLifetime
{
    private readonly TempFolder _folder = TempFolder.Create("frozen");
    private readonly int[] _ports = [FreePort.Next(), FreePort.Next(), FreePort.Next()];
    private readonly List<IHost> _hosts = [];

    [Fact]
    public async Task Three_hosts_of_0_3_0_repeat_no_effect_and_raise_the_level_of_the_library()
    {
        var frozen = await MoveAndStart("0.3.0", "before-library-level");

        await AssertEachShardContinues(frozen);
        await Wait.Until("the log records effects", async () =>
            (await Replica(1, shard: 1)!.Client.Status(Wait.Limit)).Configuration.LibraryLevel >= 2);
    }

    [Fact]
    public async Task A_set_that_was_placed_by_hand_opens_and_its_deleted_replica_stays_away()
    {
        var frozen = await MoveAndStart("0.8.0", "placed-by-hand");

        await AssertEachShardContinues(frozen);
        Assert.Null(Replica(3, shard: 2));
        Assert.Equal(2, (await Replica(1, shard: 2)!.Client.Status(Wait.Limit)).Configuration.Members.Count);
    }

    [Fact]
    public async Task The_backups_of_single_shards_from_0_4_0_are_restored_one_by_one()
    {
        var frozen = Release.Of("0.4.0").File("shard-backups");
        foreach (var shard in (string[])[$"{Group}-1", $"{Group}-2"])
            await Raft(1, hosts: 1, "restore", Path.Combine(frozen, $"{shard}.raft"), "--group", shard);

        await Start(hosts: 1);
        foreach (var shard in (int[])[1, 2])
            await Replica(1, shard)!.Client.ReleaseHold(Wait.Limit);

        await AssertEachShardContinues(frozen);
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_hosts.Select(host => host.StopAsync()));
        _hosts.ForEach(host => host.Dispose());
        _folder.Dispose();
    }

    /// <summary>An effect that ran again would have added its note before that of the new one.</summary>
    private async Task AssertEachShardContinues(string frozen)
    {
        foreach (var (index, notes) in File.ReadLines(Path.Combine(frozen, "notes.txt")).Index())
        {
            var client = Replica(1, index + 1)!.Client.For<Errands>(Wait.Limit);
            await client.Send(new Post("today"));
            await Wait.For("it is delivered", () => client.Read(new AllNotes()), all => all[^1] == "delivered today");

            foreach (var replica in _hosts.Select((_, host) => Replica(host + 1, index + 1)).OfType<RaftGroup>())
                Assert.Equal(
                    $"{notes}, delivered today",
                    string.Join(", ", await replica.Client.For<Errands>(Wait.Limit).Read(new AllNotes())));
        }
    }

    private RaftGroup? Replica(int host, int shard) =>
        RaftGroups.Get(_hosts[host - 1].Services.GetRequiredService<ActorSystem>()).Find($"{Group}-{shard}");

    private async Task<string> MoveAndStart(string version, string name)
    {
        var frozen = Release.Of(version).File(name);
        Folders.Copy(frozen, _folder);
        var members = string.Join(',', _ports.Select((port, i) => $"node-{i + 1}=127.0.0.1:{port}"));
        foreach (var host in MixedCluster.Members)
            await Raft(host, hosts: 3, "move", "--group", Group, "--members", members);
        await Start(hosts: 3);
        return frozen;
    }

    private async Task Raft(int host, int hosts, params string[] command)
    {
        var run = await CliRun.Run([.. command, "--config", SettingsOf(host, hosts)]);
        Assert.True(run.Code == 0, run.Error);
    }

    private string SettingsOf(int host, int hosts)
    {
        var (file, node) = (Path.Combine(_folder, $"appsettings.{host}.json"), $"node-{host}");
        var members = _ports.Take(hosts).Index().ToDictionary(
            port => $"node-{port.Index + 1}", port => $"127.0.0.1:{port.Item}");
        var raft = new { node, members, dataFolder = Path.Combine(_folder, node) };
        File.WriteAllText(file, System.Text.Json.JsonSerializer.Serialize(new { raft }));
        return file;
    }

    private Task Start(int hosts)
    {
        for (var host = 1; host <= hosts; host++)
        {
            var builder = new HostApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
            builder.Configuration.AddJsonFile(SettingsOf(host, hosts));
            builder.Services
                .AddSingleton((string name, RaftEffectRun _) => Task.FromResult($"delivered {name}"))
                .AddAkka("shop", akka => akka
                    .AddHocon("akka.loglevel = ERROR", HoconAddMode.Prepend)
                    .WithRaftShards<Errands>(Group, 2, builder.Configuration.GetSection("raft"), _ => ""));
            _hosts.Add(builder.Build());
        }

        return Task.WhenAll(_hosts.Select(host => host.StartAsync()));
    }
}
