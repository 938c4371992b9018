using System.Collections.Immutable;
using static Raft.Actors.Machines.CatalogDifference;

namespace Raft.Actors.Machines;

/// <summary>Tells a programmer how a release differs from the catalog, and what to write.</summary>
internal static class CatalogAdvice
{
    private const int MaxShown = 10;

    private const string OwnIds =
        "If the command has [RaftOnce], give the new one Continues with the old name, so that it knows the old ids.";

    /// <summary>Returns sentences, or null if there is no difference.</summary>
    /// <param name="differences">What <see cref="CatalogMerge"/> has found.</param>
    /// <param name="catalog">The catalog that it has compared the release with.</param>
    public static string? For(ImmutableArray<CatalogDifference> differences, TableCatalog catalog) =>
        differences.IsEmpty ? null
            : string.Join(' ', differences.Take(MaxShown).Select(one => For(one, catalog.Version + 1)))
                + (differences.Length > MaxShown ? $" There are {differences.Length - MaxShown} more." : "");

    private static string For(CatalogDifference difference, int nextVersion) => difference switch
    {
        OlderVersion(var active, var newest) =>
            $"Version {active} is active, and this release has only version {newest}. Deploy a later one. If this "
            + $"release has only deleted the lines of that version, write Succeeds({active}).",
        SkippedSteps(var oldest) =>
            $"This release lacks the steps up to version {oldest}, which this data has not completed. Deploy the "
            + "release that has them, activate it, and wait until they are complete. That may take several releases. "
            + "Write a Fill that this data has not activated as a Migrate with the same version. "
            + "For one shard of a set that is further on, restore a later backup instead.",
        OtherSteps(var version, var activated) =>
            $"Version {version} was activated with {(activated is [] ? "other steps" : string.Join(", ", activated))}. "
            + $"Keep exactly its migrations and drops, in this order, and give new steps the version {nextVersion}.",
        UsedVersion(var step) =>
            $"Version {step.Version} has migrated {step.Path} already, so this release's migration would never run. "
            + $"Write Succeeds({nextVersion - 1}). Delete the migration if it is the old one, or else give it the "
            + $"version {nextVersion}.",
        UnknownDrop(var drop, var lacking) => $"{drop} names nothing that is stored. This release lacks {lacking}.",
        TooManyIndexes => $"A group can have {TableLimits.Indexes} indexes. Drop unused ones with raft tables.",
        SharedDefault(var index, var column, var isStored) =>
            $"The index {index.Name} needs the default null for {column.Name}, because all rows of earlier releases "
            + $"have the value {column.Default}. " + (isStored
                ? $"That default is stored now, so give each row its own value with {Migrate(nextVersion)}."
                : "Use a nullable property with = null."),
        TwoLayouts(var index, var column, var one, var other) =>
            $"The index {index.Name} needs one form of {column}, but those of '{one}' and '{other}' differ. First "
            + "deploy a release that declares both subclasses, or index another property.",
        UnwrittenColumn({ IsUnique: false } index, var column) =>
            $"This release lacks {column}, so its rows would violate the reference {index.Name}. First deploy the "
            + "property without [RaftReferences], and drop the reference with raft tables --drop-index.",
        UnwrittenColumn(var index, var column) =>
            $"This release lacks {column}, so its rows would collide in the index {index.Name}. First deploy the "
            + "property without [RaftIndex], and drop the index with raft tables --drop-index.",
        OtherReply(var message, var path, var stored, var own) =>
            $"In the reply to '{message}', {ReplyFit.Show(path)} was {stored}, and this release has {own}, so callers "
            + "of the other release would misread it. Give that property another name, or the message a new "
            + "[RaftType].",
        MayContinue(var own, var stored) =>
            $"'{own.Command}' is new, and does not know the ids of '{stored}'. If it replaces that command, write "
            + $"[RaftOnce(Continues = \"{stored[(stored.IndexOf(':', StringComparison.Ordinal) + 1)..]}\")], so that "
            + "a request which is repeated across the deployment runs once. Otherwise write [RaftOnce(OwnIds = true)].",
        OtherIds(var own) =>
            $"'{own.Command}' continues the ids of '{own.Continues}', which has no {own.Property} of that type. Give "
            + "both keys the same stored name and type.",
        At place => $"'{place.Path}' {Predicate(place, nextVersion)}",
        _ => throw new ArgumentOutOfRangeException(nameof(difference)),
    };

    private static string Predicate(At difference, int nextVersion) => difference switch
    {
        OtherType(var path, var stored, var own, var isKey) =>
            $"is stored as {stored}, and this release has {own}. {Instead(path, isKey, nextVersion)}",
        HidesNulls(var path) =>
            $"can be null in stored data, and this release lacks its '?'. {Instead(path, isKey: false, nextVersion)}",
        BecameAbstract(var path, var isKey) =>
            $"is stored without a subclass, so it cannot be abstract. {Instead(path, isKey, nextVersion)}",
        OtherKey(var path, var stored, var own) =>
            $"is sorted by ({NamesOf(stored)}), and this release has ({NamesOf(own)}). Mark a renamed property with "
            + $"[RaftRenamed]. {Instead(path, isKey: true, nextVersion)}",
        OtherFlags(_, var stored, var own) =>
            $"is stored by its name and combines ({stored}), so stored values would become ({own}). Keep its flags, "
            + "and add another member for the new combination.",
        OtherNumber(_, var member, var stored, var own) =>
            $"can be stored as a number, and this release changes {member} from {stored} to {own}. Give each member "
            + "its earlier number, and new members unused ones.",
        MovedElement(_, var element) => $"is a tuple, which is stored by position. Move {element} back.",
        AddedWithoutDefault =>
            "is new and has no constant default, so stored data has no value for it. Give it one, such as = null in "
            + "the record's parameters, and compute nothing in its initializer. To compute it for stored rows, or to "
            + $"make it required, write {Migrate(nextVersion)}.",
        EditedDefault(var path, var first, var own) =>
            $"was added with the default {first}, and this release would give it {own} in a backup from before that. "
            + $"Write FirstDefault(\"{path}\", {first}) in the constructor, with the value in C# syntax.",
        RemovedWithoutDefault(var path, var stored) =>
            $"is stored without a default, and this release lacks it. Keep it, or write {Drop(nextVersion, path)} with "
            + $"the {stored} that earlier releases shall see in new data.",
        MayBeRenamed(var path, var stored, var added, var isInRoot, var needsDefault) =>
            $"is stored, and this release lacks it and adds {added.CodeName ?? added.Name}. If it is renamed, write "
            + $"{Rename(stored, isInRoot)}. "
            + (added.HasTypeOf(stored) || IsOfCommand(path) ? ""
                : $"To convert its values, write {Migrate(nextVersion)}. ")
            + $"If the two are unrelated, write {(needsDefault ? Drop(nextVersion, path) : Unrelated(path))} in the "
            + $"constructor.{(isInRoot && IsOfCommand(path) ? $" {OwnIds}" : "")}",
        MayBeMoved(var path, var added) =>
            $"is stored, and this release lacks it and adds '{added}'. If the two are unrelated, write "
            + $"{Unrelated(path)} in the constructor. To move its values, write {Migrate(nextVersion)}.",
        LacksFilled(var path, var stored, var version) =>
            $"was filled in version {version}, and this release lacks it. If it is renamed, write "
            + $"{Rename(stored, isInRoot: false)}. If it is unused, write {Unrelated(path)} in the constructor.",
        LacksInOldRecord =>
            "is stored, and the old record of the migration lacks it, so handlers would see its default. Give that "
            + "record the property, and pass it on in your functions.",
        Reused(var path) =>
            "was removed, and this release has it again, so its old values would come back. For a new purpose, choose "
            + $"another name, or first erase them with Drop. If you want them back, as in a rollback, write "
            + $"Revive(\"{path}\") in the constructor.",
        DroppedChoice(var path) => $"cannot be dropped, because rows may have it. Write {Unrelated(path)}.",
        PartlyDropped(var path, var drop) =>
            $"would keep its values after {drop}. Write {drop with { Path = path }}, or {Unrelated(path)} to keep "
            + "them.",
        _ => throw new ArgumentOutOfRangeException(nameof(difference)),
    };

    private static string Instead(string path, bool isKey, int version) => IsOfCommand(path)
        ? "To change a command, keep that property with its old type, and add a nullable one beside it. Or give the "
            + $"command a new [RaftType], and keep the old handler for one release. {OwnIds}"
        : $"To change the rows of a table, keep their old record under another name, and write {Migrate(version)}"
            + (isKey ? $"; for another key, write Migrate({version}, Former<…>(name), into: [table], …)" : "")
            + ". To change a message, give it a new [RaftType].";

    private static bool IsOfCommand(string path) =>
        path.StartsWith(TableSchema.NameOf(MessageKind.Command, ""), StringComparison.Ordinal);

    private static string Migrate(int version) => $"Migrate({version}, table, old => …, back: row => …)";

    private static string NamesOf(Shape record) => string.Join(", ", record.Parts.Select(part => part.Name));

    private static string Drop(int version, string path) => $"Drop({version}, \"{path}\", meanwhile: …)";

    private static string Unrelated(string path) => $"Unrelated(\"{path}\")";

    private static string Rename(Shape part, bool isInRoot) => part.Kind switch
    {
        ShapeKind.EnumMember => $"[JsonStringEnumMemberName(\"{part.Name}\")] on it",
        ShapeKind.Subclass => $"[RaftType(\"{part.Name}\")] on it",
        _ when !isInRoot => $"[RaftRenamed(\"{part.Name}\")] on it",
        _ when TableSchema.GroupOf(part) is [_, ..] group => $"[RaftType(\"{part.Name[group.Length..]}\")] on it",
        _ => $"Table<…>(\"{part.Name}\") as before",
    };
}
