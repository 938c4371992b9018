using Raft.Actors.Client;

namespace Raft.Host.Course.Lab;

/// <summary>
/// The lab's three scripts, statement by statement. <see cref="Actors.Replicated.ReplicatedValue{T}"/> replaces
/// <c>raftos.Replicated</c>, and <see cref="Leadership"/> replaces <c>raftos.get_leader()</c>.
/// </summary>
internal static class LabScripts
{
    /// <summary>Task 2: notes the leader until this node leads.</summary>
    public static async Task Election(LabNode node, CancellationToken stop)
    {
        await foreach (var leader in node.LeadersUntilThisNode(stop))
            await node.Note($"LEADER => {leader}");

        await node.Note($"LEADER IS NOW NODE {node.Number}");
    }

    /// <summary>
    /// Task 3: notes the leader until this node leads, and then sets <c>data_id</c> to its number.
    /// </summary>
    public static async Task Replication(LabNode node, CancellationToken stop)
    {
        var dataId = node.Containers.Value<int>("data_id");
        await foreach (var leader in node.LeadersUntilThisNode(stop))
            await node.Note($"LEADER => {leader}");

        await Task.Delay(node.Interval, stop);
        await node.Note($"LEADER -> {node.Number}");
        LabNode.Check(await dataId.Set(node.Number, stop));
        await node.Note("done writing data_id");
        await node.Note("done writing data");
        await Task.Delay(node.Interval, stop);
        node.Print("done");
    }

    /// <summary>
    /// The lab's variant: notes each new leader, and then replaces the value of the leader before.
    /// </summary>
    public static async Task Variable(LabNode node, CancellationToken stop)
    {
        var variable = node.Containers.Value<string>("VARIABLE");
        var noted = "None";
        await foreach (var leader in node.LeadersUntilThisNode(stop))
        {
            if (leader != noted)
                await node.Note($"Leader is now: {leader}");
            noted = leader;
        }

        await Task.Delay(node.Interval, stop);
        var before = await variable.Get(stop);
        if (!before.IsAnswered)
            throw new LabException($"the value was not read: {before.Outcome}");
        LabNode.Check(await variable.Set(before.Value.Exists ? "second value" : "first value", stop));
        await node.Note("Done writing VARIABLE");
        await node.Note("Check the .log and .state_machine files!");
    }
}
