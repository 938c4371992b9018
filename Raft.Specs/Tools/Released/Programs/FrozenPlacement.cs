using Raft.Actors.Machines;

namespace Raft.Specs.Released;

/// <summary>
/// Writes the frozen folders of two placed sets, of <see cref="Tally"/> and of <see cref="TableErrands"/>. Each has
/// grown from three hosts to four, so three replicas have moved. Each shard has a command from before and after that.
/// </summary>
internal static class FrozenPlacement
{
    /// <summary>The name of both sets, and the folders with their hosts.</summary>
    public const string Name = "tally", Folder = "placed", TablesFolder = "placed-tables";

    public const int Hosts = 4, Shards = 4;

    public static async Task<int> Run(string folder)
    {
        await Write<Tally>(Path.Combine(folder, Folder), amount => new Tally.Add(amount));
        await Write<TableErrands>(Path.Combine(folder, TablesFolder), amount => new TableErrands.NoteOnce($"{amount}"));
        return 0;
    }

    /// <summary>Each shard gets the command for its number, and later that for ten times as much.</summary>
    private static async Task Write<TMachine>(string data, Func<int, IRaftCommand<long>> commandOf)
        where TMachine : RaftMachine
    {
        await using var set = new PlacedHosts<TMachine>(data, [21883, 21884, 21885, 21886]);
        await set.Found();
        for (var shard = 1; shard <= Shards; shard++)
            await (await set.Client(0, shard)).Send(commandOf(shard));
        await set.GrowTo(Hosts);
        await set.Settled();
        for (var shard = 1; shard <= Shards; shard++)
            await (await set.Client(0, shard)).Send(commandOf(10 * shard));
    }
}
