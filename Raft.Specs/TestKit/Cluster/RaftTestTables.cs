using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Testing;

/// <summary>Lets a test write and read the tables of a <see cref="RaftTableMachine"/> directly.</summary>
public static class RaftTestTables
{
    // The code of the seeds that are under way, by the names of their commands.
    private static readonly ConcurrentDictionary<string, Action<TestTables>> Seeds = new();

    /// <summary>
    /// Runs your code on the leader as one command, and advances the time until that is committed. It has the checks,
    /// the indexes and the limits of any handler, so seed a large table in several calls.
    /// </summary>
    /// <param name="cluster">The cluster.</param>
    /// <param name="change">Sets or removes rows. If it throws, nothing changes and this call throws the same.</param>
    /// <param name="group">The group's name, or null for the first one that the processes start.</param>
    /// <exception cref="CommandFailedException">A table has refused a row.</exception>
    public static void SeedTables(this RaftTestCluster cluster, Action<TestTables> change, string? group = null)
    {
        var leader = cluster.WaitForLeader(group).Group(group);
        cluster.Wait(cluster.Start(() => leader.SeedTables(change)));
    }

    /// <summary>Runs your code on the leader's tables, after all acknowledged commands and without limits.</summary>
    /// <param name="cluster">The cluster.</param>
    /// <param name="read">Reads rows. A range ends with this function, so return a list.</param>
    /// <param name="group">The group's name, or null for the first one that the processes start.</param>
    public static T ReadTables<T>(this RaftTestCluster cluster, Func<TestTables, T> read, string? group = null)
    {
        var leader = cluster.WaitForLeader(group).Group(group);
        return cluster.Wait(cluster.Start(() => leader.ReadTables(read)));
    }

    /// <summary>Seeds the tables of a leader, such as the only node of a service under test.</summary>
    /// <param name="group">The node.</param>
    /// <param name="change">Sets or removes rows. If it throws, nothing changes and this call throws the same.</param>
    /// <exception cref="CommandFailedException">A table has refused a row.</exception>
    /// <exception cref="RaftRequestException">It was refused, for example because another node leads.</exception>
    public static async Task SeedTables(this RaftGroup group, Action<TestTables> change)
    {
        ArgumentNullException.ThrowIfNull(change);
        var engine = await Ready(group).ConfigureAwait(false);
        var (name, thrown) = ($"seed-{Guid.NewGuid():N}", default(ExceptionDispatchInfo));
        engine.Release.Undeclared =
            command => Seeds.TryGetValue(command, out var code) ? () => code(new(engine)) : null;
        Seeds[name] = tables =>
        {
            try
            {
                change(tables);
            }
            catch (Exception own) when (own is not CommandFailedException)
            {
                thrown = ExceptionDispatchInfo.Capture(own);
                throw new CommandFailedException(own.Message);
            }
        };
        var answer = await group.Client.Execute(new StoredMessage(name, "{}"u8.ToArray()).Write(), Limit)
            .ConfigureAwait(false);
        Seeds.TryRemove(name, out _);
        if (answer is CommandAnswer.Committed)
            return;
        thrown?.Throw();
        throw answer is CommandAnswer.Failed failed
            ? new CommandFailedException(failed.Reason) { Kind = failed.FailureDetails }
            : new RaftRequestException(answer);
    }

    /// <summary>Reads the tables of any node, once it has applied all acknowledged commands.</summary>
    /// <param name="group">The node.</param>
    /// <param name="read">Reads rows. A range ends with this function, so return a list.</param>
    /// <exception cref="RaftRequestException">The node could not catch up.</exception>
    public static async Task<T> ReadTables<T>(this RaftGroup group, Func<TestTables, T> read)
    {
        ArgumentNullException.ThrowIfNull(read);
        var engine = await Ready(group).ConfigureAwait(false);
        return engine.Read(tables =>
        {
            using var scope = new TableScope(engine.Release.Handlers, tables, PendingWork.Empty, null);
            return read(new(engine));
        });
    }

    private static TimeSpan Limit => MachineClient.DefaultTimeout;

    /// <summary>Waits until the node has all acknowledged commands, and the catalog has its release.</summary>
    private static async Task<TableEngine> Ready(RaftGroup group)
    {
        await TypedCalls.JsonOf(group.Client, default).ConfigureAwait(false);
        if (TableDeclaration.IsDue(group.Client)
            && await TableDeclaration.Send(group.Client, Limit, default).ConfigureAwait(false) is { } refusal)
            throw new RaftRequestException(refusal);
        if (await group.Client.Barrier(Limit).ConfigureAwait(false) is not ReadAnswer.Value and var behind)
            throw new RaftRequestException(behind);
        return group.Link.Tables
            ?? throw new InvalidOperationException($"The group {group.Name} is no RaftTableMachine");
    }
}
