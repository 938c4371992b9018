namespace Raft.Actors.Machines;

/// <summary>A running handler of a <see cref="RaftTableMachine"/>, with its transaction.</summary>
internal sealed class TableScope(Handlers handlers, TableTransaction tables, PendingWork work, CommandContext? context)
    : HandlerScope(handlers, work, context)
{
    public TableTransaction Tables => tables;

    /// <summary>The transaction of a machine's handler that runs on this thread, or null.</summary>
    public static TableTransaction? TablesOf(Handlers machine) => (Find(machine) as TableScope)?.Tables;
}
