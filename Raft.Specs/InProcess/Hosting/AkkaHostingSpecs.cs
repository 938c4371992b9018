using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Raft.Actors;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Replicated;
using Raft.Specs.InProcess.Samples;
using Raft.Specs.Tools.Fixtures;
using Shop;
using NetHost = Microsoft.Extensions.Hosting.Host;

namespace Raft.Specs.InProcess.Hosting;

/// <summary>Groups in an actor system of Akka.Hosting.</summary>
public sealed class AkkaHostingSpecs : IDisposable
{
    // The election of a single node takes a few hundred milliseconds. The rest is for a busy machine.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(20);

    private readonly TempFolder _folder = TempFolder.Create("hosting");
    private readonly int _port = FreePort.Next();

    public void Dispose()
    {
        SqliteConnection.ClearAllPools();
        _folder.Dispose();
    }

    [Fact]
    public async Task The_service_in_the_manual_is_compiled_here_and_serves_until_the_host_stops()
    {
        Assert.Contains(
            $"```csharp\n{EmbeddingSpecs.Text("Hosted.cs")}```\n", EmbeddingSpecs.Document("docs/worker.md"),
            StringComparison.Ordinal);
        using var host = Hosted.Build(
        [
            "--raft:node=node-1", $"--raft:members:node-1=127.0.0.1:{_port}",
            $"--raft:dataFolder={Path.Combine(_folder, "new; in quotes")}",
        ]);
        await host.StartAsync();

        var group = host.Services.GetRequiredService<RaftGroup>();
        var bank = host.Services.GetRequiredService<Raft.Actors.Machines.IRaftClient<Bank>>();
        Assert.Equal(4, await bank.Send(new Deposit("eve", 4)));
        await host.StopAsync();

        Assert.True(group.Stopped.IsCompletedSuccessfully);
        Assert.True(File.Exists(Path.Combine(_folder, "new; in quotes", "journal.db")));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_actor_system_starts_with_what_the_group_needs_of_Akka_Remote(bool isService)
    {
        using var host = Build(services =>
        {
            services.AddAkka("shop", akka =>
            {
                akka.WithRemoting("127.0.0.1", _port);
                if (!isService)
                    akka.WithRaftGroup<Bank>("bank", Settle);
            });
            if (isService)
                services.AddRaftGroup<Bank>("bank", Settle);
            services.AddHostedService<EarlyService>();
        });

        await host.StartAsync();

        var system = host.Services.GetRequiredService<ActorSystem>();
        var remote = system.Settings.Config.GetConfig("akka.remote");
        Assert.Equal(4 << 20, remote.GetByteSize("dot-netty.tcp.maximum-frame-size"));
        Assert.Equal(
            TimeSpan.FromSeconds(6), remote.GetTimeSpan("transport-failure-detector.acceptable-heartbeat-pause"));
        Assert.Equal(_port, ((ExtendedActorSystem)system).Provider.DefaultAddress.Port);
        var group = await host.Services.GetRequiredService<IRequiredActor<Bank>>().GetRaftGroup();
        Assert.Same(group, RaftGroups.Get(system).Find("bank"));
        await host.StopAsync();
    }

    [Fact]
    public async Task A_group_without_remoting_listens_at_its_own_address_and_a_setting_of_the_application_wins()
    {
        using var host = Build(services => services.AddAkka("shop", akka => akka
            .AddHocon("akka.remote.dot-netty.tcp.maximum-frame-size = 8MiB", HoconAddMode.Append)
            .AddHocon(RaftSettings.DefaultConfig(), HoconAddMode.Append)
            .WithRaftGroup<Bank>("bank", Settle)));

        await host.StartAsync();

        var system = host.Services.GetRequiredService<ActorSystem>();
        Assert.Equal(8 << 20, system.Settings.Config.GetByteSize("akka.remote.dot-netty.tcp.maximum-frame-size"));
        Assert.Equal($"akka.tcp://shop@127.0.0.1:{_port}", $"{((ExtendedActorSystem)system).Provider.DefaultAddress}");
        await host.StopAsync();
    }

    [Fact]
    public async Task Each_group_can_have_its_journal_and_its_snapshots_in_one_file()
    {
        string[] names = ["first", "second"];
        using var host = Build(services => services.AddAkka("shop", akka =>
        {
            foreach (var name in names)
                akka.WithRaftGroup<Bank>(name, options => InOneFile(options, $"{name}.db"));
        }));

        await host.StartAsync();

        var groups = RaftGroups.Get(host.Services.GetRequiredService<ActorSystem>());
        foreach (var name in names)
        {
            Assert.True(await groups.Find(name)!.Leadership.WaitUntilLeader(MaxWait));
            Assert.True(File.Exists(Path.Combine(_folder, $"{name}.db")));
        }

        await host.StopAsync();

        void InOneFile(RaftGroupOptions options, string name)
        {
            var file = HoconText.Quote($"Data Source={Path.Combine(_folder, name)}");
            Alone(options);
            options.Hocon = $"raft {{ journal.connection-string = {file}, snapshots.connection-string = {file} }}";
        }
    }

    [Fact]
    public async Task An_invalid_setting_stops_the_start_and_is_reported_by_name()
    {
        using var host = Build(services => services.AddAkka("shop", akka => akka.WithRaftGroup<Bank>("bank", options =>
        {
            Settle(options);
            options.Hocon = "raft.heartbeat-interval = 10h";
        })));

        var wrong = await Assert.ThrowsAsync<RaftConfigException>(() => host.StartAsync());

        Assert.Equal("raft.heartbeat-interval", wrong.Key);
    }

    [Fact]
    public async Task The_health_checks_know_the_node_and_the_leader()
    {
        using var host = Build(services =>
        {
            services.AddAkka("shop", akka => akka.WithRaftGroup<Bank>("bank", Alone));
            services.AddHealthChecks().AddRaftLeader("bank");
        });
        await host.StartAsync();
        var group = await host.Services.GetRequiredService<IRequiredActor<Bank>>().GetRaftGroup();
        await group.Leadership.WaitUntilLeader(MaxWait);

        var before = await HealthOf(host);
        await host.StopAsync();
        var after = await HealthOf(host);

        Assert.Equal(["raft-bank-leader", "raft-bank-live", "raft-bank-ready"], before.Entries.Keys.Order());
        Assert.Equal(HealthStatus.Healthy, before.Status);
        Assert.All(after.Entries.Values, entry => Assert.Equal(HealthStatus.Unhealthy, entry.Status));
    }

    /// <summary>A singleton releases its lease then. Without the node, it could not run elsewhere for 20 s.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_group_serves_until_its_process_has_left_the_Akka_Cluster(bool isService)
    {
        using var host = Build(services =>
        {
            services.AddAkka("shop", akka =>
            {
                akka.WithRemoting("127.0.0.1", _port)
                    .WithClustering(new ClusterOptions { SeedNodes = [$"akka.tcp://shop@127.0.0.1:{_port}"] });
                if (!isService)
                    akka.WithRaftGroup<ContainerMachine>("leases", Alone);
            });
            if (isService)
                services.AddRaftGroup<ContainerMachine>("leases", Alone);
        });
        await host.StartAsync();
        var group = await host.Services.GetRequiredService<IRequiredActor<ContainerMachine>>().GetRaftGroup();
        await group.Leadership.WaitUntilLeader(MaxWait);
        var writes = new List<CommandAnswer>();
        CoordinatedShutdown.Get(host.Services.GetRequiredService<ActorSystem>()).AddTask(
            CoordinatedShutdown.PhaseClusterShutdown, "release", async () =>
            {
                writes.Add((await new ReplicatedContainers(group.Client, MaxWait).Value<int>("x").Set(1)).Outcome);
                return Akka.Done.Instance;
            });

        await host.StopAsync();

        Assert.IsType<CommandAnswer.Committed>(Assert.Single(writes));
        Assert.True(group.Stopped.IsCompletedSuccessfully);
    }

    [Fact]
    public async Task A_leader_transfers_its_leadership_before_its_actor_system_stops()
    {
        var ports = Enumerable.Range(0, 3).Select(_ => FreePort.Next()).ToList();
        var hosts = ports.Select((_, i) => Build(services => services.AddAkka("shop", akka => akka
            .WithRaftGroup<ContainerMachine>("shared", options =>
            {
                options.Node = $"n{i}";
                for (var node = 0; node < ports.Count; node++)
                    options.Members[$"n{node}"] = $"127.0.0.1:{ports[node]}";
                options.DataFolder = Path.Combine(_folder, $"{i}");
            })))).ToList();
        await Task.WhenAll(hosts.Select(host => host.StartAsync()));
        var groups = await Task.WhenAll(hosts.Select(
            host => host.Services.GetRequiredService<IRequiredActor<ContainerMachine>>().GetRaftGroup()));
        // A leader hands over only to a follower that has answered.
        await Task.WhenAll(groups.Select(group => group.Client.Barrier(MaxWait)));
        var first = await groups[0].Leadership.GetLeader(MaxWait);
        var leader = Array.FindIndex(groups, group => group.Settings.Node == first);
        await groups[leader].Leadership.WaitUntilLeader(MaxWait);
        var planned = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await Task.WhenAll(hosts.Select(host => host.Services.GetRequiredService<ActorSystem>()
            .ActorOf(Props.Create(() => new ElectionWatch(planned)))
            .Ask<ActorIdentity>(new Identify(null), MaxWait)));          // now it watches

        await hosts[leader].StopAsync();

        await planned.Task.WaitAsync(MaxWait);
        Assert.True(groups[leader].Stopped.IsCompletedSuccessfully);
        await Task.WhenAll(hosts.Select(host => host.StopAsync()));
    }

    private void Alone(RaftGroupOptions options)
    {
        options.Node = "a";
        options.Members["a"] = $"127.0.0.1:{_port}";
        options.DataFolder = _folder;
    }

    private void Settle(RaftGroupOptions options)
    {
        Alone(options);
        options.Members["b"] = $"127.0.0.1:{FreePort.Next()}";
        options.Members["c"] = $"127.0.0.1:{FreePort.Next()}";
    }

    private static IHost Build(Action<IServiceCollection> add)
    {
        var builder = NetHost.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Services.AddLogging();
        add(builder.Services);
        return builder.Build();
    }

    private static Task<HealthReport> HealthOf(IHost host) =>
        host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();

    /// <summary>Completes a task when a leader has requested an election.</summary>
    private sealed class ElectionWatch(TaskCompletionSource planned) : UntypedActor
    {
        protected override void PreStart() =>
            Context.System.EventStream.Subscribe(Self, typeof(LeadershipChanged));

        protected override void OnReceive(object message)
        {
            if (message is LeadershipChanged { IsPlanned: true })
                planned.TrySetResult();
        }
    }

    /// <summary>The host creates it before it starts any service, and the actor system with it.</summary>
    private sealed class EarlyService(ActorSystem system) : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
            system.WhenTerminated.IsCompleted ? throw new InvalidOperationException() : Task.CompletedTask;
    }
}
