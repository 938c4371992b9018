namespace Raft.Actors.Machines;

/// <summary>A running handler of a <see cref="RaftTableMachine"/>, with its transaction.</summary>
internal sealed class TableScope(Handlers handlers, TableTransaction tables, PendingWork work, CommandContext? context)
    : HandlerScope(handlers, work, context)
{
    private Dictionary<object, int>? _rowBytes;         // of each timer and effect that the handler has touched
    private long _workBytes;

    public TableTransaction Tables => tables;

    /// <summary>Collects the timers, jobs, removals and effects that the handler starts, or is null.</summary>
    public List<object>? Started { get; set; }

    /// <summary>Why the command must wait if it fails, or null.</summary>
    public string? WhyNoFailure { get; set; }

    /// <summary>The transaction of a machine's handler that runs on this thread, or null.</summary>
    public static TableTransaction? TablesOf(Handlers machine) => (Find(machine) as TableScope)?.Tables;

    public override bool IsNew(ValueFault fault) => tables.IsNew(fault);

    /// <summary>Their rows are written only after the handler, but it must stop as soon as they do not fit.</summary>
    public override void Change(PendingWork work)
    {
        if (work.Touched is { IsEmpty: false } all && all != PendingWork.Touched && all.Peek() is var touched)
        {
            var bytes = TableResult.SizeOf(PendingWorkRows.RowOf(touched, work));
            _workBytes += bytes - (_rowBytes ??= []).GetValueOrDefault(touched);
            _rowBytes[touched] = bytes;
            tables.CheckSize(_workBytes);
        }

        base.Change(work);
    }
}
