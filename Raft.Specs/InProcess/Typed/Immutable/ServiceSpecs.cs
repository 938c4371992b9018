using Akka.Actor;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors;
using Raft.Actors.Hosting;
using Raft.Actors.Machines;
using Raft.Specs.Tools.Fixtures;
using Shop.Counting;

namespace Raft.Specs.InProcess.Typed.Immutable;

/// <summary>A RaftMachine and its client as services of hosts.</summary>
public sealed class ServiceSpecs : IDisposable
{
    private readonly TempFolder _folder = TempFolder.Create("service");

    public void Dispose()
    {
        SqliteConnection.ClearAllPools();
        _folder.Dispose();
    }

    [Fact]
    public async Task The_client_works_with_and_without_a_node_and_the_host_disposes_of_the_machine()
    {
        var (address, disposed) = ($"127.0.0.1:{FreePort.Next()}", new TaskCompletionSource());
        var builder = new HostApplicationBuilder(new HostApplicationBuilderSettings
        {
            Args = ["--raft:node=a", $"--raft:members:a={address}", $"--raft:dataFolder={_folder}"],
            DisableDefaults = true,
        });
        builder.Services.AddSingleton(disposed).AddRaftGroup<Sum>("sum", builder.Configuration.GetSection("raft"))
            .AddRaftClient<Sum>("sum");
        using var host = builder.Build();
        await host.StartAsync();
        using var system = ActorSystem.Create("other", Akka.Configuration.ConfigurationFactory.ParseString("""
            akka { loglevel = OFF, actor.provider = remote, remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 } }
            """).WithFallback(RaftSettings.DefaultConfig()));
        await using var other = new ServiceCollection().AddSingleton(system)
            .AddRaftClient<Sum>("sum", [$"akka.tcp://raft@{address}"]).BuildServiceProvider();
        var remote = other.GetRequiredService<IRaftClient<Sum>>();

        Assert.Equal(4, await remote.Send(new Add(4)));
        Assert.Equal(4, (await host.Services.GetRequiredService<IRaftClient<Sum>>().Changes().FirstAsync()).State);
        await Assert.ThrowsAsync<InvalidOperationException>(async () => await remote.Changes().FirstAsync());
        await host.StopAsync();
        Assert.True(disposed.Task.IsCompleted);
    }

    private sealed class Sum : RaftMachine<long>, IDisposable
    {
        private readonly TaskCompletionSource _disposed;

        public Sum(TaskCompletionSource disposed) : base(0)
        {
            _disposed = disposed;
            Command((Add add) => State += add.Amount);
        }

        public void Dispose() => _disposed.SetResult();
    }
}
