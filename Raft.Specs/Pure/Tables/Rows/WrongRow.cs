using System.Text;
using Raft.Actors.Machines;
using Raft.Actors.Storage.State;

namespace Raft.Specs.Pure.Tables.Rows;

public enum RowFault
{
    OtherValue,
    OtherLargeValue,
    Missing,
}

/// <summary>Plants a row with a valid checksum into the table <c>items</c> of one node.</summary>
internal static class WrongRow
{
    /// <param name="engine">The node's tables.</param>
    /// <param name="key">The key of the row.</param>
    /// <param name="fault">What is wrong with it.</param>
    /// <param name="keepsSum">Whether the hash stays the same, as after a lost write.</param>
    public static void Plant(TableEngine engine, int key, RowFault fault, bool keepsSum = true)
    {
        var (store, table) = (engine.Disk.Rows, engine.Binding["items"]);
        var name = new CompactWriter().Raw(table.Stored.Prefix).UsualKey(key, table.Key.Stored)!.Written;
        var text = new string('w', fault == RowFault.OtherLargeValue ? 3000 : 4);
        var wrong = new TableRow(
            engine.Binding.Catalog.Revision, Encoding.UTF8.GetBytes($"{key}"),
            Encoding.UTF8.GetBytes($$"""{"Group":{{key}},"Text":"{{text}}"}"""));
        var (head, row) = (store.Head, Row.Key(TableHead.Data, name));
        store.Replace(fault == RowFault.Missing ? row : row.With(wrong.Write()));
        if (keepsSum)
            store.Head = head;
    }

    /// <summary>The rows of that table.</summary>
    public sealed record Item([RaftIndex] int Group, string Text);
}
