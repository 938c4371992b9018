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
/// <param name="run">Runs the handler of a command in a transaction.</param>
internal sealed class CommandTrials(
    TableTransaction tables, RowChanges before, StoredMessage command, Action<TableTransaction, StoredMessage> run)
{
    private const int MostRuns = 3;

    private readonly Dictionary<(string Lacked, string Stored), List<RowChanges>> _known = [];

    /// <summary>What a row becomes in each run that succeeds; null where it is missing then.</summary>
    /// <param name="row">The row.</param>
    /// <param name="lacked">The property to vary.</param>
    /// <param name="path">That of a stored value which the real run has replaced.</param>
    /// <param name="lost">That value. It is tried first, because a handler that stores it there accepts it.</param>
    public IEnumerable<Row?> Of(Row row, ForeignCommand.Lacked lacked, string path, JsonElement lost)
    {
        if (!_known.TryGetValue((lacked.Path, path), out var runs))
            _known[(lacked.Path, path)] = runs =
                [.. Variants(lacked.Property, lost).Select(Run).OfType<RowChanges>().Take(MostRuns)];
        return runs.Select(changes => tables.Rows.Find(row, changes));
    }

    private IEnumerable<StoredMessage> Variants(Shape property, JsonElement lost)
    {
        var shapes = tables.Binding[MessageKind.Command, command.Name];
        var whole = StoredJson.Parse(StoredJson.Complete(command.Json, shapes.Stored, command.Revision));
        var values = new ShapePlace(shapes.Stored, shapes.Own, null).RecordsIn(whole)
            .Where(one => ReferenceEquals(one.Place.VariantOf(one.Value).Stored.Find(property.Name), property))
            .Select(one => one.Value.GetProperty(property.Name)).ToList();
        return values.Take(1)
            .SelectMany(value => OtherValues.For(value, property).Prepend(lost.GetRawText())
                .Except([value.GetRawText()]))
            .Select(other => new StoredMessage(command.Name, OtherValues.Replace(whole, values, other)));
    }

    private RowChanges? Run(StoredMessage variant)
    {
        (var after, tables.Rows.Changes) = (tables.Rows.Changes, before.Copy());
        try
        {
            var aside = tables.Aside(tables.MaxResultBytes);
            run(aside, variant);
            aside.ThrowIfFailed();
            return tables.Rows.Changes;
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
}
