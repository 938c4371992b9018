using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.History;

/// <summary>Plans the undo of the commands that have run at the time <see cref="Wrong"/>.</summary>
public abstract class UndoBench : HistoryBench
{
    private protected const long Wrong = 5;

    private protected static IEnumerable<string> Changes(List<(UndoStep Step, List<Correction> Lines)> steps) =>
        steps.SelectMany(one => one.Lines).SelectMany(line => line.Rows)
            .Select(row => $"{row.Key}: {row.Before?.GetRawText()} -> {row.After?.GetRawText()}");

    private protected List<(UndoStep Step, List<Correction> Lines)> Undo(Action<LoggedCommand>? watch = null)
    {
        Copy(10);
        var shard = Stored.Shards[0];
        return Folder.Undo(shard, shard.Spans[0].Backups[0].Index, command =>
        {
            watch?.Invoke(command);
            return command.UtcMs == Wrong * 1000;
        });
    }
}
