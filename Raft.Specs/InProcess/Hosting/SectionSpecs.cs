using Akka.Actor;
using Akka.Hosting;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Node;
using Raft.Specs.InProcess.Fixtures;
using Raft.Specs.Tools.Fixtures;
using Shop;
using NetHost = Microsoft.Extensions.Hosting.Host;

namespace Raft.Specs.InProcess.Hosting;

/// <summary>The settings of hosted groups: complete, strict, and each group's own.</summary>
public sealed class SectionSpecs : IDisposable
{
    private static readonly TimeSpan MaxWait = GroupHosts.MaxWait;

    private readonly TempFolder _folder = TempFolder.Create("section");
    private readonly int _port = FreePort.Next();

    public void Dispose()
    {
        SqliteConnection.ClearAllPools();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_section_sets_every_setting_in_any_spelling()
    {
        using var host = Build(
            (akka, all) => akka.WithRaftGroup<Bank>("bank", all.GetSection("raft")),
            "join=True", "secret:text=0123456789abcdef", "cluster-id=orders", "HEARTBEAT_INTERVAL=00:00:00.2",
            "snapshot:everyEntries=7", "election-timeout.max=3s", "transferTimeout=1s");

        await host.StartAsync();

        var settings = Group(host, "bank").Settings;
        Assert.Equal(
            ("orders", 0, true, 200, 7, 3),
            (settings.ClusterId, settings.InitialConfiguration.Members.Count, settings.Secret is not null,
                settings.Consensus.HeartbeatInterval.TotalMilliseconds, settings.SnapshotEveryEntries,
                settings.Consensus.ElectionTimeoutMax.TotalSeconds));
        Assert.Equal(_port, ((ExtendedActorSystem)Group(host, "bank").System).Provider.DefaultAddress.Port);
        await host.StopAsync();
    }

    [Theory]
    [InlineData("dataDir=x", "raft:dataDir", "did you mean dataFolder?")]
    [InlineData("secrets:text=0123456789abcdef", "raft:secrets", "did you mean secret?")]
    [InlineData("secret=0123456789abcdef", "raft:secret", "is a section with file, text")]
    [InlineData("snapshot:every=5", "raft:snapshot:every", "did you mean everyEntries?")]
    [InlineData("join:on=yes", "raft:join", "is one value")]
    [InlineData("members:0=127.0.0.1:1", "raft:members", "a key for each node")]
    [InlineData("journal:connectionStrin=x", "raft:journal:connectionStrin", "did you mean connectionString?")]
    [InlineData("journal:connectionString=x", "raft:journal:connectionString", "dataFolder is set too")]
    [InlineData("data-folder=x", "raft:dataFolder", "is the same setting")]
    [InlineData("hocon=raft.secrets.text = 0123456789abcdef", "raft.secrets.text", "did you mean raft.secret.text?")]
    [InlineData("secret=", "raft:secret", "is a section with file, text")]
    [InlineData("secret:text=", "raft.secret.text", "is empty")]
    [InlineData("leaseReads=maybe", "raft.lease-reads", "must be on or off")]
    public async Task A_wrong_key_fails_the_start(string setting, string key, string problem)
    {
        using var host = Build((akka, all) => akka.WithRaftGroup<Bank>("bank", all.GetSection("raft")), setting);

        var wrong = await Assert.ThrowsAsync<RaftConfigException>(() => host.StartAsync());

        Assert.Equal(key, wrong.Key);
        Assert.Contains(problem, wrong.Problem, StringComparison.Ordinal);
        Assert.DoesNotContain("0123456789", wrong.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_setting_that_Bind_drops_fails_the_start_but_a_key_of_the_application_does_not()
    {
        using var host = Build(
            (akka, all) => akka.WithRaftGroup<Bank>("bank", options => all.Bind("raft", options)),
            "secret:text=0123456789abcdef", "clusterId=orders", "greeting=hello");

        var wrong = await Assert.ThrowsAsync<RaftConfigException>(() => host.StartAsync());

        Assert.Equal("raft:clusterId, raft:secret", wrong.Key);
        Assert.Contains("GetSection", wrong.Problem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Groups_have_their_own_members_settings_and_files()
    {
        using var host = Build((akka, _) => akka
            .WithRaftGroup<Bank>("a", options => Set(options, "a", "raft.idle-pause = 1s", "n2"))
            .WithRaftGroup<Bank>("b", options => Set(options, "b", "raft.lease-reads = on", "n3"))
            .WithRaftGroup<Bank>("c", options => Set(options, "a", "")));

        await host.StartAsync();

        Assert.Equal(
            [("n1 n2", 1, false), ("n1 n3", 0, true), ("n1", 0, false)],
            "abc".Select(name => Group(host, $"{name}").Settings).Select(one => (
                string.Join(' ', one.InitialConfiguration.Voters), one.Consensus.IdlePause.TotalSeconds,
                one.Consensus.LeaseReads)));
        Assert.Equal(Group(host, "a").Settings.JournalPluginId, Group(host, "c").Settings.JournalPluginId);
        Assert.Equal(2, Directory.GetFiles(_folder, "journal.db", SearchOption.AllDirectories).Length);
        await host.StopAsync();
    }

    /// <summary>Its data is in those files, under that cluster id.</summary>
    [Fact]
    public async Task A_group_without_options_still_takes_those_of_the_first_group()
    {
        using var host = Build((akka, _) => akka
            .WithRaftGroup<Bank>("bare")
            .WithRaftGroup<Bank>("a", options => Set(options, "a", "raft { cluster-id = shop, idle-pause = 1s }")));

        await host.StartAsync();

        var (bare, full) = (Group(host, "bare").Settings, Group(host, "a").Settings);
        Assert.Equal(
            ("shop", full.InitialConfiguration, full.Consensus, "raft.journal"),
            (bare.ClusterId, bare.InitialConfiguration, bare.Consensus, bare.JournalPluginId));
        await host.StopAsync();
    }

    [Fact]
    public async Task A_host_does_not_start_on_the_data_of_another_cluster_but_on_a_restored_backup()
    {
        var backup = Path.Combine(_folder, "backup");
        using (var first = Start())
        {
            await first.StartAsync();
            await Deposit(first);
            using (var taken = await Group(first, "bank").Client.Backup(MaxWait))
                await taken.SaveTo(backup);
            await first.StopAsync();
        }

        using (var other = Start("clusterId=other"))
        {
            var failed = await Assert.ThrowsAsync<RaftNodeFailedException>(() => other.StartAsync());
            Assert.Contains("belongs to cluster raft", failed.Message, StringComparison.Ordinal);
            await other.Services.GetRequiredService<ActorSystem>().Terminate();
        }

        using var restored = Start($"dataFolder={Path.Combine(_folder, "new")}", "clusterId=other");
        var section = restored.Services.GetRequiredService<IConfiguration>().GetSection("raft");
        using (var saved = Actors.Client.Backup.Open(File.OpenRead(backup)))
            await RaftOffline.Open("bank", section, node => node.Restore(saved));
        await restored.StartAsync();
        Assert.Equal(8, await Deposit(restored));
        await restored.StopAsync();

        IHost Start(params string[] more) =>
            Build((akka, all) => akka.WithRaftGroup<Bank>("bank", all.GetSection("raft")), more);

        static async Task<long> Deposit(IHost host) =>
            (await Group(host, "bank").Node.Ask<TypedAnswer<long>>(new Deposit("ana", 4), MaxWait)).Value;
    }

    private static RaftGroup Group(IHost host, string name) =>
        RaftGroups.Get(host.Services.GetRequiredService<ActorSystem>()).Find(name)!;

    private void Set(RaftGroupOptions options, string folder, string hocon, string? other = null)
    {
        (options.Node, options.DataFolder, options.Hocon) = ("n1", Path.Combine(_folder, folder), hocon);
        options.Members["n1"] = $"127.0.0.1:{_port}";
        if (other is not null)
            options.Members[other] = $"127.0.0.1:{FreePort.Next()}";
    }

    private IHost Build(Action<AkkaConfigurationBuilder, IConfiguration> add, params string[] settings)
    {
        var builder = NetHost.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        string[] all = ["node=n1", $"members:n1=127.0.0.1:{_port}", $"dataFolder={_folder}", .. settings];
        builder.Configuration.AddCommandLine([.. all.Select(setting => $"--raft:{setting}")]);
        builder.Services.AddLogging().AddAkka("shop", akka => add(akka, builder.Configuration));
        return builder.Build();
    }
}
