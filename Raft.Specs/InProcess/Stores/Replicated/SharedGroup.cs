using Akka.Actor;
using Raft.Actors;
using Raft.Actors.Protocol;
using Raft.Actors.Replicated;
using Raft.Specs.InProcess.Fixtures;

namespace Raft.Specs.InProcess.Stores.Replicated;

/// <summary>A group of one node that replicates containers, with its own disk. All specs of a class share it.</summary>
public sealed class SharedGroup : IDisposable
{
    public static readonly TimeSpan MaxWait = GroupHosts.MaxWait;

    private readonly GroupHosts _hosts = new(hocon: "akka.actor.provider = local");

    public SharedGroup()
    {
        Group = _hosts[0].Start("shared", () => new ContainerMachine());
        Containers = new ReplicatedContainers(Group.Client, MaxWait);
    }

    public ActorSystem System => Group.System;

    public RaftGroup Group { get; }

    public ReplicatedContainers Containers { get; }

    public async Task<long> LogLength() => (await Group.Client.Status(MaxWait)).LastIndex;

    /// <summary>The commands after an index. A new leader and a new session add other kinds of entries.</summary>
    public async Task<IReadOnlyList<LogEntry>> CommandsAfter(long index) =>
        [.. (await Group.Client.ReadLog(index + 1, 100, MaxWait)).Entries.Where(e => e.Kind == EntryKind.Command)];

    public async Task<LogEntry> LastCommand() =>
        (await CommandsAfter(Math.Max(0, await LogLength() - 100)))[^1];

    public void Dispose() => _hosts.Dispose();
}
