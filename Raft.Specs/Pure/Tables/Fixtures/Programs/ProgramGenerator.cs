namespace Raft.Specs.Pure.Tables.Fixtures.Programs;

/// <summary>Draws a record, and a sequence of releases that each make one edit.</summary>
internal sealed class ProgramGenerator(int seed, bool hasRelations)
{
    private const int Releases = 6;

    private readonly Random _random = new(seed);
    private int _names;

    public List<ReleasePlan> Draw()
    {
        List<ReleasePlan> all = [WithRelations(new(FirstRow(), Edit.Handler) { HasRelations = hasRelations })];
        while (all.Count < Releases)
        {
            var edit = _random.Next(5) == 0 ? Edit.AddProperty : Any(Enum.GetValues<Edit>());
            var same = all[^1] with { Edit = edit, Previous = all[^1], Subject = null, Flaw = Flaw.None };
            if (Apply(same) is { } next)
                all.Add(WithRelations(
                    next.HasStep ? next with { Version = next.Version + 1, Flaw = FlawOf(next) } : next));
        }

        return all;
    }

    private ReleasePlan WithRelations(ReleasePlan plan) =>
        hasRelations ? new RelationGenerator(_random).Change(plan) : plan;

    /// <summary>A flat row shares few objects with its copies.</summary>
    private Part FirstRow() => Record(
        "Row",
        [
            new("Code", PartKind.Int), Scalar(), new(Name(), PartKind.Int) { Default = "3", InPatch = "3" },
            new(Name(), PartKind.Text) { IsIndexed = true }, new(Name(), PartKind.Time),
            new(Name(), PartKind.Stage, Member(), Member()), .. _random.Next(4) == 0 ? [] : Nested(),
            .. hasRelations ? RelationGenerator.Parts : [],
        ]);

    private Part[] Nested() =>
    [
        Record(Name(), new Part(Name(), PartKind.Int), Scalar()) with { Default = Any(["null", null]) },
        Record(Name(), new Part(Name(), PartKind.Int), Scalar()) with { Kind = PartKind.List },
        new(Name(), PartKind.Family, Record(Name(), Scalar()), Record(Name(), new Part(Name(), PartKind.Int))),
    ];

    /// <summary>Returns null if the release has nothing for that edit.</summary>
    private ReleasePlan? Apply(ReleasePlan next) => next.Edit switch
    {
        Edit.Handler => next,
        Edit.Reply => next with { RepliesWithCount = !next.RepliesWithCount },
        Edit.NewOnceCommand => next with { OnceGeneration = next.OnceGeneration + 1 },
        Edit.AddArgument => next.HasLimit ? null : next with { HasLimit = true },
        Edit.AddTable => next.HasSpareTable ? null : next with { HasSpareTable = true },
        Edit.SplitOrMerge => next with { HasSplitCounts = !next.HasSplitCounts },
        Edit.Default => Change(next, part => part is { Kind: PartKind.Int, Default: not null }, part => part with
        {
            FirstDefault = part.FirstDefault,
            Default = $"{_random.Next(20)}",
        }),
        Edit.AddIndex => Change(
            next, part => next.Row.Parts.Contains(part)
                && part is { Kind: PartKind.Int or PartKind.Text, IsIndexed: false },
            part => part with { IsIndexed = true, IsUnique = part.Name == "Code" }),
        Edit.AddMember => Change(next, part => part.Kind == PartKind.Stage, part => Add(part, Member())),
        Edit.AddSubclass =>
            Change(next, part => part.Kind == PartKind.Family, part => Add(part, Record(Name(), Scalar()))),
        Edit.AddProperty => Change(
            next, part => part.Kind is PartKind.Record or PartKind.List && (part == next.Row || _random.Next(3) == 0),
            part => Add(part, part != next.Row ? Scalar() : _random.Next(3) == 0 ? Optional() : WithPatch(Scalar()))),
        Edit.Renumber =>
            Change(next, part => part.Kind == PartKind.Stage, part => part with { Parts = [.. part.Parts.Reverse()] }),
        Edit.RenameProperty => Change(next, part => part.IsScalar, part => part with { CodeName = Name() }),
        Edit.RenameMember => Change(next, part => part.Kind == PartKind.Stage, part => part with
        {
            Parts = part.Parts.SetItem(0, part.Parts[0] with { CodeName = Name() }),
        }),
        Edit.Widen => Change(
            next, part => part.Kind == PartKind.Int && part.Name != "Code",
            part => part with { Kind = Any([PartKind.Long, PartKind.NullableInt]) }),
        Edit.Unrelated or Edit.Drop or Edit.Discard => Remove(next),
        Edit.ChangeKey => (_random.Next(2) == 0 ? Remove(next) : next) is { } some
            ? some with { HasTextKeys = !next.HasTextKeys }
            : null,
        Edit.ChangeUnit => Convert(next, PartKind.Int, PartKind.Money),
        Edit.ToUtc => Convert(next, PartKind.Time, PartKind.Utc),
        Edit.Compute => Change(next, part => part is { Kind: PartKind.NullableInt, IsIndexed: false }, part => part),
        _ => Change(next, part => part is { Kind: PartKind.Text, Default: not "null" }
            && (part.IsIndexed || _random.Next(4) == 0), part => part),
    };

    private static Part Add(Part owner, Part part) => owner with { Parts = owner.Parts.Add(part) };

    private Flaw FlawOf(ReleasePlan next) => !next.MigratesRows ? Flaw.None
        : next is { Edit: Edit.Normalize, Subject.IsIndexed: true } && _random.Next(3) > 0 ? Flaw.KeepsChangedIndex
        : Any<Flaw>([Flaw.None, Flaw.Throws, next.Edit == Edit.Compute ? Flaw.None : Flaw.NamesNoDiscard]);

    private ReleasePlan? Remove(ReleasePlan next) =>
        Change(next, part => part is { IsScalar: true, Default: not null, IsIndexed: false }, _ => null) is { } smaller
            ? smaller with { Forgone = next.Forgone.Add(smaller.Subject!.Name) }
            : null;

    private ReleasePlan? Convert(ReleasePlan next, PartKind from, PartKind to) => Change(
        next with { Generation = next.Generation + 1 }, part => part.Kind == from && part.Name != "Code",
        part => new(ReleasePlan.NewNameOf(part), to)
        {
            IsIndexed = next.Row.Parts.Contains(part) && _random.Next(2) == 0,
            IsUnique = to == PartKind.Money && _random.Next(2) == 0,
        });

    private ReleasePlan? Change(ReleasePlan next, Func<Part, bool> fits, Func<Part, Part?> change) =>
        next.Row.All.Where(part => !IsFixed(next, part) && fits(part)).ToList() is [_, ..] found
            && Any(found) is var subject
            ? next with { Row = next.Row.With(subject.Name, change), Subject = subject }
            : null;

    /// <summary>No edit picks the member of an enum, or a record that is also in a command.</summary>
    private static bool IsFixed(ReleasePlan plan, Part part) => plan.Row.All.Any(one =>
        (one.Kind == PartKind.Stage && one.Parts.Contains(part))
        || (one is { Kind: PartKind.Record, InPatch: not null } && one.All.Contains(part)));

    private Part Record(string name, params Part[] parts) =>
        new(name, PartKind.Record, [.. parts]) { HasOwnEquals = _random.Next(3) == 0 };

    private Part Member() => new(Name(), PartKind.Record);

    private Part Scalar() => _random.Next(3) switch
    {
        0 => new(Name(), PartKind.Int) { Default = $"{_random.Next(3)}" },
        1 => new(Name(), PartKind.Text) { Default = "\"a\"" },
        _ => new(Name(), PartKind.NullableInt) { Default = "null" },
    };

    /// <summary>A text or a record that an older sender's null would erase.</summary>
    private Part Optional()
    {
        var part = Any([new(Name(), PartKind.Text), Record(Name(), new Part(Name(), PartKind.Int))]);
        return part with { Default = "null", InPatch = "null", HasAlias = true };
    }

    /// <summary>The command can have another name and another default for it than the row.</summary>
    private Part WithPatch(Part part) => part with
    {
        InPatch = Any([null, part.Default, part.Default, part.Kind == PartKind.Text ? "\"c\"" : "7"]),
        HasAlias = _random.Next(2) == 0,
    };

    private string Name() => $"P{++_names}";

    private T Any<T>(IReadOnlyList<T> all) => all[_random.Next(all.Count)];
}
