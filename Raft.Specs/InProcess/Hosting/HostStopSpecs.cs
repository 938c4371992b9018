using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Raft.Actors;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Specs.InProcess.Typed.Immutable;
using Raft.Specs.Pure.Typed;
using Raft.Specs.Tools.Fixtures;
using Raft.Testing;
using Shop;

namespace Raft.Specs.InProcess.Hosting;

/// <summary>A host with a node always ends, and ends well, also if it cannot start.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class HostStopSpecs : IDisposable
{
    private readonly TempFolder _folder = TempFolder.InMemory();
    private readonly HeldTimers _timers = new();
    private readonly int _port = FreePort.Next();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_actor_system_ends_by_itself_if_nothing_stops_the_host()
    {
        using var host = Build(services => AddAkka(services));
        await host.StartAsync();
        var system = host.Services.GetRequiredService<ActorSystem>();

        BeginStop(host);
        Assert.Equal(4, await Deposit(host));
        Assert.Single(_timers.Running).Fire();

        await system.WhenTerminated.WaitAsync(Wait.Limit);
        Assert.True(RaftGroups.Get(system).Latest("bank")!.Stopped.IsCompletedSuccessfully);
    }

    [Fact]
    public async Task A_host_that_has_begun_to_stop_keeps_its_nodes_for_as_long_as_its_services_need()
    {
        var last = new LastWords();
        using var host = Build(services => AddAkka(services).AddHostedService(_ => last));
        last.Say = async () =>
        {
            await Wait.Until("nothing waits to run CoordinatedShutdown", () => _timers.Running.Count == 0);
            return await Deposit(host);
        };
        await host.StartAsync();
        BeginStop(host);
        Assert.Single(_timers.Running);

        await host.StopAsync();

        Assert.Equal(4, last.Result);
    }

    [Theory]
    [InlineData("off")]
    [InlineData("false")]
    public async Task An_application_that_has_turned_the_signal_hook_off_ends_its_actor_system_itself(string off)
    {
        using var host = Build(services => AddAkka(
            services, akka => akka.AddHocon($"{HostStop.Hook} = {off}", HoconAddMode.Prepend)));
        await host.StartAsync();

        BeginStop(host);

        Assert.Empty(_timers.Running);
        Assert.Equal(4, await Deposit(host));
        await host.StopAsync();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Open_feeds_and_dashboards_do_not_hold_the_stop(bool hasAkka)
    {
        var root = $"http://127.0.0.1:{FreePort.Next()}";
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls(root);
        builder.Services.AddRouting().Configure<HostOptions>(host => host.ShutdownTimeout = TimeSpan.FromHours(1));
        _ = hasAkka ? AddAkka(builder.Services) : builder.Services.AddRaftGroup<Bank>("bank", Section());
        await using var app = builder.Build();
        app.MapRaft().AllowAnonymous();
        app.MapGet("/changes", async (HttpContext context, IRaftClient<Bank> bank) =>
        {
            await foreach (var change in bank.Changes(context.RequestAborted))
                await context.Response.WriteAsync($"{change.Index}\n");
            await context.Response.WriteAsync("end");
        });
        await app.StartAsync();
        using var http = new HttpClient();
        using var feed = new StreamReader(await http.GetStreamAsync(new Uri($"{root}/changes")));
        using var events = new StreamReader(await http.GetStreamAsync(new Uri($"{root}/raft/groups/bank/v1/events")));

        await app.StopAsync().WaitAsync(Wait.Limit);

        Assert.EndsWith("end", await feed.ReadToEndAsync());
        Assert.StartsWith("retry:", await events.ReadToEndAsync());
    }

    [Fact]
    public void A_feed_that_waits_for_a_leader_ends_when_the_application_begins_to_stop()
    {
        using var cluster = DiaryCluster.Of(() => new Diary());
        var own = cluster.Follower();
        cluster.Isolate(own);
        var first = cluster.Start(() => own.Client().Changes().AnyAsync().AsTask());
        cluster.Pass(1);

        cluster.Wait(cluster.Start(() => Begin(own.Group())));

        Assert.False(cluster.Wait(first, TimeSpan.FromMilliseconds(1)));
    }

    [Fact]
    public void A_feed_that_is_opened_during_the_stop_has_the_present_state_and_lasts_a_second()
    {
        using var cluster = DiaryCluster.Of(() => new Diary());
        var own = cluster.Follower();
        cluster.Pass(1);
        cluster.Wait(cluster.Start(() => Begin(own.Group())));

        var count = cluster.Start(() => own.Client().Changes().CountAsync().AsTask());
        cluster.Pass(0.9);

        Assert.False(count.IsCompleted);
        Assert.Equal(1, cluster.Wait(count, TimeSpan.FromSeconds(1)));
    }

    [Fact]
    public void A_leader_hands_over_when_the_application_begins_to_stop_and_can_be_elected_again()
    {
        using var cluster = HandingOver();
        var first = cluster.WaitForLeader();
        var group = first.Group();

        cluster.Wait(cluster.Start(() => Begin(group)));
        cluster.Pass(0.1);

        var next = cluster.WaitForLeader();
        Assert.NotSame(first, next);
        Assert.IsType<CommandAnswer.Committed>(
            cluster.Wait(next.Group().Client.TransferLeadership(new(first.Name), DiaryCluster.Limit)));
        Assert.Same(first, cluster.WaitForLeader());
    }

    [Fact]
    public void The_last_step_of_a_stop_waits_for_the_transfer_that_the_first_has_begun()
    {
        using var cluster = HandingOver();
        var group = cluster.WaitForLeader().Group();
        cluster.Wait(cluster.Start(() => Begin(group)));

        cluster.Wait(cluster.Start(() => group.TransferLeadership(group.ShutdownTransferLimit)));

        Assert.NotEqual(group.Settings.Node, Assert.NotNull(group.Leadership.Leader));
    }

    [Fact]
    public async Task The_node_stops_in_order_when_the_host_has_no_time_left()
    {
        using var host = Build(services => services.AddRaftGroup<Bank>("bank", Section()));
        await host.StartAsync();

        await host.StopAsync(new CancellationToken(canceled: true));

        Assert.True(host.Services.GetRequiredService<RaftGroup>().Stopped.IsCompletedSuccessfully);
    }

    [Fact]
    public async Task A_task_of_the_last_usual_phase_can_still_write()
    {
        using var host = Build(services => AddAkka(services));
        await host.StartAsync();
        var sum = await Deposit(host);
        CoordinatedShutdown.Get(host.Services.GetRequiredService<ActorSystem>()).AddTask(
            CoordinatedShutdown.PhaseBeforeActorSystemTerminate, "last-words", async () =>
            {
                sum = await Deposit(host);
                return Akka.Done.Instance;
            });

        await host.StopAsync();

        Assert.Equal(8, sum);
    }

    [Theory]
    [InlineData("AddRaftGroup", "raft.members.a")]
    [InlineData("WithRaftGroup", "raft.members.a")]
    [InlineData("WithRemoting", "akka.remote.dot-netty.tcp.port")]
    public async Task A_port_in_use_is_one_line_with_its_setting(string call, string key)
    {
        var port = call == "WithRemoting" ? FreePort.Next() : _port;
        using var taken = Listen(port);
        using var host = Build(services => _ = call switch
        {
            "AddRaftGroup" => services.AddRaftGroup<Bank>("bank", Section()),
            "WithRaftGroup" => AddAkka(services),
            _ => services.AddAkka(
                "shop", akka => akka.WithRemoting("127.0.0.1", port).WithRaftGroup<Bank>("bank", Section())),
        });

        var failure = await Assert.ThrowsAsync<RaftConfigException>(() => host.StartAsync());

        Assert.Equal(key, failure.Key);
        Assert.Contains($"port {port} on 127.0.0.1 is in use", failure.Message);
    }

    [Fact]
    public async Task A_proxy_may_have_the_port_of_the_members_if_a_later_call_chooses_another()
    {
        using var proxy = Listen(_port);
        using var host = Build(services => AddAkka(services, akka => akka.WithRemoting("127.0.0.1", FreePort.Next())));

        await host.StartAsync();

        Assert.Equal(4, await Deposit(host));
        await host.StopAsync();
    }

    [Fact]
    public async Task A_group_that_is_asked_for_before_the_first_one_inherits_its_options()
    {
        using var host = Build(services => services.AddRaftGroup<Bank>("first", options =>
        {
            (options.Node, options.DataFolder) = ("a", _folder);
            options.Members["a"] = $"127.0.0.1:{_port}";
        }).AddRaftGroup<Bank>("second"));

        var second = host.Services.GetRequiredKeyedService<RaftGroup>("second");

        Assert.Equal(4, await second.Client.For<Bank>().Send(new Deposit("ana", 4)));
    }

    [Fact]
    public async Task The_serving_check_finds_groups_and_two_sets_of_shards_of_one_state_machine()
    {
        using var host = Build(services =>
        {
            AddAkka(services, akka => akka
                .WithRaftShards<Bank>("old", 2, Section(), _ => "").WithRaftShards<Bank>("new", 1, Section(), _ => ""));
            services.AddHealthChecks().AddRaftServing("bank").AddRaftServing("old").AddRaftServing("none");
        });
        await host.StartAsync();

        await Wait.Until("only the check without a group fails", async () =>
            (await host.Services.GetRequiredService<HealthCheckService>()
                .CheckHealthAsync(check => check.Tags.Contains("serving"))).Entries
            .Where(one => one.Value.Status != HealthStatus.Healthy).ToList() is [{ Key: "raft-none-serving" }]);

        await host.StopAsync();
    }

    private static RaftTestCluster HandingOver() => new(node => RaftGroups.Get(node.System).Start(
        new NodeRecipe("diary", RaftSettings.Create(node.System.Settings.Config.GetConfig("raft")), () => new Diary())
        {
            TransferLimit = TimeSpan.FromSeconds(3),
        }));

    private static Task Begin(RaftGroup group)
    {
        group.BeginStop();
        return Task.CompletedTask;
    }

    private static void BeginStop(IHost host) =>
        host.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();

    private static Task<long> Deposit(IHost host) =>
        host.Services.GetRequiredService<IRaftClient<Bank>>().Send(new Deposit("ana", 4));

    private static TcpListener Listen(int port)
    {
        var listener = new TcpListener(IPAddress.Loopback, port);
        listener.Start();
        return listener;
    }

    private IServiceCollection AddAkka(IServiceCollection services, Action<AkkaConfigurationBuilder>? later = null) =>
        services.AddRaftClient<Bank>("bank").AddAkka("shop", akka =>
        {
            akka.AddHocon("akka.loglevel = OFF", HoconAddMode.Prepend).WithRaftGroup<Bank>("bank", Section());
            later?.Invoke(akka);
        });

    private IConfigurationSection Section() => new ConfigurationBuilder()
        .AddCommandLine(["raft:node=a", $"raft:members:a=127.0.0.1:{_port}", $"raft:dataFolder={_folder}"])
        .Build().GetSection("raft");

    private IHost Build(Action<IServiceCollection> add)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        add(builder.Services.AddSingleton<TimeProvider>(_timers));
        return builder.Build();
    }

    /// <summary>Timers that fire only when the spec says so.</summary>
    private sealed class HeldTimers : TimeProvider
    {
        private readonly System.Collections.Concurrent.ConcurrentQueue<HeldTimer> _all = [];

        public List<HeldTimer> Running => [.. _all.Where(timer => !timer.IsDisposed)];

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = new HeldTimer(() => callback(state));
            _all.Enqueue(timer);
            return timer;
        }
    }

    private sealed class HeldTimer(Action callback) : ITimer
    {
        public bool IsDisposed { get; private set; }

        public void Fire() => callback();

        public bool Change(TimeSpan dueTime, TimeSpan period) => true;

        public void Dispose() => IsDisposed = true;

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
