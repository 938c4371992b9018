using Raft.Actors.Protocol;
using Raft.Actors.Storage.State;

namespace Raft.Actors.Machines;

/// <summary>
/// Finds what the removal of a row takes with it, each row after all that refer to it. Removing any beginning of that
/// list leaves no orphan. It needs no cursor, because each step begins again with the rows that are left. Rows that
/// refer to each other can only go together, and Tarjan's algorithm finds those.
/// </summary>
/// <param name="release">The leader's release.</param>
/// <param name="tables">The transaction.</param>
/// <param name="root">The row to remove.</param>
internal sealed class RemovalWalk(TableRelease release, TableTransaction tables, RemovalWalk.Node root)
{
    /// <summary>Each step reads the way down to its first row again, and must have time left for that row.</summary>
    private const double MaxShare = 0.7;

    /// <summary>The start's look at all children ends here, so that its command can go on.</summary>
    private const double ShareOfACheck = 0.5;

    /// <summary>Enough for a hundred children, also if an earlier start in the command has used that share.</summary>
    private const int LeastMoves = 300;

    /// <summary>A start looks at so many, whatever its command has read before.</summary>
    private const int LeastHolders = 100;

    /// <summary>The rows that the walk has reached and not given out, and the place of each in that list.</summary>
    private readonly List<Node> _open = [];
    private readonly SortedDictionary<Row, int> _places = new(Row.Order);

    /// <summary>The row that <see cref="Rows"/> has given last, and the others of its cycle.</summary>
    public List<Node> Due { get; private set; } = [];

    /// <summary>The rows on the way down are known to go, which spares the way up from them.</summary>
    private DoomedRows Doomed => field ??= new(
        tables, release.References.CascadesBelow(root.Table), (_, key) => _places.ContainsKey(key) || IsRoot(key));

    /// <summary>The failure for a row that would stay, and refers to one that would go.</summary>
    public static CommandFailedException Held(DeclaredReference reference, Row parent, Row holder) =>
        new(ReferenceChecks.HasChild(reference.Index, TableRow.Of(parent).KeyText, holder))
        {
            Kind = FailureDetails.OfLibrary(FailureCodes.Reference, reference.Index.Name),
        };

    /// <summary>Looks at as many rows as a command has time for.</summary>
    /// <returns>Whether those were all. Otherwise the job needs a <see cref="RemovalCheck"/>.</returns>
    /// <exception cref="CommandFailedException">A row that would stay refers to one that would go.</exception>
    public bool CheckStart()
    {
        _ = HoldersOf(root).TakeWhile((_, at) => at < LeastHolders || tables.UsedShare < MaxShare).Count();
        var moves = 0;
        return release.References.Below(root.Table).TrueForAll(reference => reference.Cascades)
            || Walk(() => tables.UsedShare > (++moves > LeastMoves ? ShareOfACheck : MaxShare - 0.05)).Any(IsRoot);
    }

    /// <summary>The caller removes <see cref="Due"/> before it asks for the next row. The root comes last.</summary>
    public IEnumerable<Row> Rows() => Walk(() => false);

    private bool IsRoot(Row row) => Row.Compare(row, root.Row) == 0;

    private IEnumerable<Row> Walk(Func<bool> ends)
    {
        var path = new Stack<Level>(ends() ? [] : [Enter(root)]);
        while (!ends() && path.TryPeek(out var level))
        {
            if (level.Referrers.MoveNext())
            {
                if (_places.TryGetValue(level.Referrers.Current.Row, out var place))
                    level.Lowest = Math.Min(level.Lowest, place);
                else
                    path.Push(Enter(level.Referrers.Current));
                continue;
            }

            path.Pop();
            if (level.Lowest < level.Place)
            {
                path.Peek().Lowest = Math.Min(path.Peek().Lowest, level.Lowest);
                continue;
            }

            Due = _open[level.Place..];
            _open.RemoveRange(level.Place, Due.Count);
            Due.ForEach(node => _places.Remove(node.Row));
            yield return Due[0].Row;
        }
    }

    private Level Enter(Node node)
    {
        if (tables.UsedShare > MaxShare)
            throw tables.Fail(new($"more than {_open.Count} rows form a chain or a cycle. {AdviceAt(node)}"));
        var children = release.References.To(node.Table).Where(reference => reference.Cascades)
            .SelectMany(reference => ChildrenOf(node, reference));
        var place = _places[node.Row] = _open.Count;
        _open.Add(node);
        return new(place, HoldersOf(node).Concat(children).GetEnumerator()) { Lowest = place };
    }

    /// <summary>Where to cut the chain. A row that another holds without a cascade cannot go first.</summary>
    private string AdviceAt(Node deepest) =>
        _open[(_open.Count / 2)..].Append(deepest).LastOrDefault(node => node.Via is { Cascades: false })
            is { Via.Index: var index } link
            ? $"Clear or change {index.Order} in {link.Text}, which lies in that chain"
            : $"Remove {deepest.Text} first, which lies that deep. To cut a cycle instead, cancel this job";

    /// <summary>The rows that refer to one without a cascade. As in a command, they may go by another path.</summary>
    private IEnumerable<Node> HoldersOf(Node node) =>
        from reference in release.References.To(node.Table)
        where !reference.Cascades
        from holder in ChildrenOf(node, reference)
        select Doomed.Has(holder.Row) ? holder : throw tables.Fail(Held(reference, node.Row, holder.Row));

    /// <summary>A child may have gone meanwhile, as that of another row.</summary>
    private IEnumerable<Node> ChildrenOf(Node parent, DeclaredReference reference) =>
        from entry in reference.EntriesOf(tables, parent.Table.BoundIn(tables).KeyIn(parent.Row))
        where tables.Rows.Changes.Find(entry) is not { IsDeleted: true }
        let row = IndexEntries.RowOf(entry, reference.Child.BoundIn(tables), tables)
        select new Node(reference.Child, tables.Charge(row)!, reference);

    /// <summary>A stored row, with its table, and the reference by which the walk has come down to it.</summary>
    public readonly record struct Node(TableAccess Table, Row Row, DeclaredReference? Via = null)
    {
        public string Text => $"{Table.Name} {TableRow.Of(Row).KeyText}";
    }

    /// <summary>A row on the path from the root, and the rows that refer to it.</summary>
    private sealed record Level(int Place, IEnumerator<Node> Referrers)
    {
        /// <summary>The first place in a cycle with it, as far as that is known.</summary>
        public int Lowest { get; set; }
    }
}
