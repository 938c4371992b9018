using Akka.Actor;
using Akka.Configuration;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Raft.Actors;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Actors.Node;
using Raft.Actors.Replicated;
using Shop;
using NetHost = Microsoft.Extensions.Hosting.Host;

namespace Raft.Specs.InProcess.Hosting;

/// <summary>Raft groups as services of a .NET host.</summary>
public sealed class HostingSpecs : IDisposable
{
    // The election of a single node takes a few hundred milliseconds. The rest is for a busy machine.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(20);

    private readonly TempFolder _folder = TempFolder.Create("hosting");

    public void Dispose()
    {
        SqliteConnection.ClearAllPools();
        _folder.Dispose();
    }

    [Fact]
    public async Task An_invalid_setting_stops_the_start_and_is_reported_by_name()
    {
        using var host = Build(services => services.AddRaftGroup<ContainerMachine>("shared", options =>
        {
            Settle(options);
            options.Hocon = "raft.heartbeat-interval = 10h";
        }));

        var wrong = await Assert.ThrowsAsync<RaftConfigException>(() => host.StartAsync());

        Assert.Equal("raft.heartbeat-interval", wrong.Key);
    }

    [Fact]
    public async Task The_groups_use_the_actor_system_of_the_application_and_do_not_stop_it()
    {
        using var theirs = ActorSystem.Create("theirs", ConfigurationFactory.ParseString("akka.loglevel = OFF"));
        using var host = Build(services => services
            .AddSingleton(theirs)
            .AddRaftGroup<ContainerMachine>("shared", Settle)
            .AddRaftGroup<Bank>("bank", Settle));
        await host.StartAsync();

        Assert.Same(RaftGroups.Get(theirs).Find("bank"), host.Services.GetRequiredKeyedService<RaftGroup>("bank"));
        Assert.Equal("shared", host.Services.GetRequiredService<RaftGroup>().Name);
        var shared = new ReplicatedContainers(host.Services.GetRequiredService<RaftGroup>().Client, MaxWait);
        Assert.True((await shared.Value<int>("kept").Set(4)).IsCommitted);
        Assert.True(File.Exists(Path.Combine(_folder, "journal.db")));
        await host.StopAsync();

        Assert.False(theirs.WhenTerminated.IsCompleted);
        Assert.True(host.Services.GetRequiredService<RaftGroup>().Stopped.IsCompletedSuccessfully);
        await CoordinatedShutdown.Get(theirs).Run(CoordinatedShutdown.ClrExitReason.Instance);
    }

    [Fact]
    public async Task Only_a_leader_passes_the_leader_check_and_the_host_gets_the_logs_of_the_node()
    {
        var logged = new NodeLines();
        using var host = Build(services => services
            .AddRaftGroup<ContainerMachine>("shared", Settle)
            .AddSingleton<ILoggerProvider>(logged)
            .AddHealthChecks().AddRaftLeader("shared"));

        Assert.Equal(HealthStatus.Unhealthy, await HealthOf(host, "leader"));
        await host.StartAsync();
        Assert.True(await host.Services.GetRequiredService<RaftGroup>().Leadership.WaitUntilLeader(MaxWait));

        Assert.Equal(HealthStatus.Healthy, await HealthOf(host, "leader"));
        await logged.First.WaitAsync(MaxWait);
        await host.StopAsync();
    }

    [Fact]
    public async Task A_state_machine_without_its_service_is_reported_with_the_name_of_the_service()
    {
        using var host = Build(services => services.AddRaftGroup<NeedyMachine>("shared", Settle));

        var reason = (await Assert.ThrowsAsync<RaftNodeFailedException>(() => host.StartAsync())).Message;

        Assert.Contains(nameof(IFormatProvider), reason, StringComparison.Ordinal);
        await host.StopAsync();
    }

    [Fact]
    public async Task A_state_machine_gets_services_with_a_key_and_the_new_actor_system()
    {
        var made = new TaskCompletionSource<ActorSystem?>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var host = Build(services => services
            .AddKeyedSingleton("made", made)
            .AddRaftGroup<ChoosyMachine>("shared", Settle));
        await host.StartAsync();
        var stopped = host.Services.GetRequiredService<RaftGroup>().Stopped;

        await await Task.WhenAny(made.Task, stopped).WaitAsync(MaxWait);

        Assert.Same(host.Services.GetRequiredService<RaftGroup>().System, await made.Task);
        await host.StopAsync();
    }

    private void Settle(RaftGroupOptions options)
    {
        options.Node = "a";
        options.Members["a"] = "127.0.0.1:9101";
        options.DataFolder = _folder;
    }

    private static IHost Build(Action<IServiceCollection> add)
    {
        var builder = NetHost.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Services.AddLogging();
        add(builder.Services);
        return builder.Build();
    }

    private static async Task<HealthStatus> HealthOf(IHost host, string? tag = null) =>
        (await host.Services.GetRequiredService<HealthCheckService>()
            .CheckHealthAsync(check => tag is null || check.Tags.Contains(tag))).Status;

    private sealed class NeedyMachine(IFormatProvider missing) : EmptyMachine(null!)
    {
        protected override string Query(string query) => $"{missing}";
    }

    private sealed class ChoosyMachine : EmptyMachine
    {
        public ChoosyMachine([FromKeyedServices("made")] TaskCompletionSource<ActorSystem?> made)
            : this(made, null!)
        {
        }

        public ChoosyMachine([FromKeyedServices("made")] TaskCompletionSource<ActorSystem?> made, ActorSystem system)
            : base(system) => made.SetResult(system);
    }

    private abstract class EmptyMachine(ActorSystem system) : TypedMachine<string, string, string, string>(system)
    {
        protected override string Apply(CommandContext context, string command) => command;

        protected override string Query(string query) => query;

        protected override EmptyMachine? CreateEmpty() => null;

        protected override string Capture() => "";

        protected override void Restore(string state)
        {
        }
    }

    /// <summary>Completes <see cref="First"/> when the node logs a line.</summary>
    private sealed class NodeLines : ILoggerProvider
    {
        private readonly TaskCompletionSource _first = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task First => _first.Task;

        public ILogger CreateLogger(string categoryName) => new Line(_first, categoryName);

        public void Dispose()
        {
        }

        private sealed class Line(TaskCompletionSource first, string category) : ILogger
        {
            public IDisposable? BeginScope<TState>(TState state)
                where TState : notnull => null;

            public bool IsEnabled(LogLevel logLevel) => true;

            public void Log<TState>(
                LogLevel logLevel, EventId eventId, TState state, Exception? exception,
                Func<TState, Exception?, string> formatter)
            {
                if (category.StartsWith("Raft.Actors", StringComparison.Ordinal))
                    first.TrySetResult();
            }
        }
    }
}
