using System.Text.Json;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// Runs a command again with other values in a property that its sender lacks, to show where its handler stores that.
/// Nothing remains of these runs.
/// </summary>
/// <param name="tables">The transaction, after the real run.</param>
/// <param name="before">Its changes before that run.</param>
/// <param name="command">The command.</param>
/// <param name="run">Runs the handler of a command in a transaction, and returns the messages that it stores.</param>
internal sealed class CommandTrials(
    TableTransaction tables, RowChanges before, StoredMessage command,
    Func<TableTransaction, StoredMessage, List<(StoredMessage, bool)>> run)
{
    private const int MostRuns = 3;

    private readonly Dictionary<(string Lacked, string Stored), List<Trial>> _known = [];

    /// <summary>What a row becomes in each run that succeeds; null where it is missing then.</summary>
    /// <param name="row">The row.</param>
    /// <param name="lacked">The property to vary.</param>
    /// <param name="path">That of a stored value which the real run has replaced.</param>
    /// <param name="lost">That value. It is tried first, because a handler that stores it there accepts it.</param>
    public IEnumerable<Row?> Of(Row row, ForeignCommand.Lacked lacked, string path, JsonElement lost)
    {
        if (!_known.TryGetValue((lacked.Path, path), out var runs))
            _known[(lacked.Path, path)] = runs = [.. RunAll(lacked.Property, [lost.GetRawText()])];
        return runs.Select(one => tables.Rows.Find(row, one.Changes));
    }

    /// <summary>Whether the handler accepts other values, and starts at least the same messages for each.</summary>
    public bool StartSame(ForeignCommand.Lacked lacked, List<(StoredMessage Message, bool IsJob)> started) =>
        RunAll(lacked.Property, []).ToList() is [_, ..] runs
        && runs.TrueForAll(one => !started.Select(TextOf).Except(one.Started.Select(TextOf)).Any());

    private static string TextOf((StoredMessage Message, bool IsJob) started) =>
        Convert.ToBase64String(started.Message.Write().Span);

    private IEnumerable<Trial> RunAll(Shape property, string[] first) =>
        Variants(property, first).Select(Run).OfType<Trial>().Take(MostRuns);

    private IEnumerable<StoredMessage> Variants(Shape property, string[] first)
    {
        var shapes = tables.Binding[MessageKind.Command, command.Name];
        var whole = StoredJson.Parse(StoredJson.Complete(command.Json, shapes.Stored, command.Revision));
        var values = new ShapePlace(shapes.Stored, shapes.Own, null).RecordsIn(whole)
            .Where(one => ReferenceEquals(one.Place.VariantOf(one.Value).Stored.Find(property.Name), property))
            .Select(one => one.Value.GetProperty(property.Name)).ToList();
        return values.Take(1)
            .SelectMany(value => first.Concat(OtherValues.For(value, property)).Except([value.GetRawText()]))
            .Select(other => new StoredMessage(command.Name, OtherValues.Replace(whole, values, other)));
    }

    private Trial? Run(StoredMessage variant)
    {
        (var after, tables.Rows.Changes) = (tables.Rows.Changes, before.Copy());
        try
        {
            var aside = tables.Aside(tables.MaxResultBytes);
            var started = run(aside, variant);
            aside.ThrowIfFailed();
            return new(tables.Rows.Changes, started);
        }
        catch (Exception refused) when (refused is not OutOfMemoryException)
        {
            tables.Rows.ThrowIfDiskFailed();
            return null;
        }
        finally
        {
            tables.Rows.Changes = after;
        }
    }

    private sealed record Trial(RowChanges Changes, List<(StoredMessage, bool)> Started);
}
