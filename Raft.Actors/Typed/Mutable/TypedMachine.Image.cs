namespace Raft.Actors.Machines;

public abstract partial class TypedMachine<TCommand, TQuery, TAnswer, TState>
{
    /// <summary>
    /// A capture, which another thread checks and writes. A command can change what it shares with the machine, and
    /// would then count twice after a restore. So once a check has found such a part, captures are written at once.
    /// </summary>
    private sealed class Image(TypedMachine<TCommand, TQuery, TAnswer, TState> machine, TState state, bool asJson)
        : IMachineImage
    {
        private readonly FieldSample _sample = FieldSample.Of<TState>(machine);
        private readonly long _changes = machine._changes;
        private readonly MemoryStream? _early =
            machine._shared is null ? null : WriteNow(machine._bytes, state, asJson);

        /// <summary>Without a second machine, only a second capture of this one can show what they share.</summary>
        private readonly object? _twin =
            machine._shared is null && !(machine._hasSecond ??= machine.HasSecondMachine()) ? machine.Capture() : null;

        private bool HasCommandRun => Interlocked.Read(ref machine._changes) != _changes;

        private string Shallow =>
            $"Capture does not copy {machine._shared}, which is mutable. So from now on the node pauses while it "
            + "serializes a snapshot, and the snapshot can fail if a command changes that object. Return a deep copy, "
            + "or use an immutable type, such as ImmutableArray or RaftBytes";

        public void WriteTo(Stream target)
        {
            if (_twin is not null)
                machine._shared ??= SharedWith(_twin);
            try
            {
                Write(_early is null ? target : Stream.Null);
            }
            catch (UnrestorableStateException failed) when (machine._shared is not null && HasCommandRun)
            {
                throw new UnrestorableStateException($"{failed.Message}. {Shallow}");
            }

            if (machine._shared is null)
                return;
            Interlocked.Exchange(ref machine._warn, null)?.Invoke(Shallow);
            if (_early is null && HasCommandRun)
                throw new UnrestorableStateException($"a command has run since the capture. {Shallow}");
            _early?.WriteTo(target);
        }

        /// <summary>Returns null if it cannot. The snapshot then names the reason.</summary>
        private static MemoryStream? WriteNow(TypedBytes bytes, TState state, bool asJson)
        {
            try
            {
                var written = new MemoryStream();
                if (asJson)
                    new StreamedState(bytes.Format!, state, typeof(TState)).WriteTo(written);
                else
                    written.Write(bytes.WriteUnchecked(state, typeof(TState)).Span);
                return written;
            }
            catch (Exception)
            {
                return null;
            }
        }

        private string? SharedWith(object twin)
        {
            try
            {
                return RestoreCheck.SharedPart(state!, twin);
            }
            catch (InvalidOperationException) when (HasCommandRun)
            {
                return "a collection";          // that command has changed it during the search
            }
        }

        private void Write(Stream target)
        {
            if (asJson)
            {
                var image = new StreamedState(machine._bytes.Format!, state, typeof(TState));
                if (ProblemOf(image) is { } found)
                    throw new UnrestorableStateException(found);
                image.WriteTo(target);
                return;
            }

            var written = machine._bytes.TryWrite(state, typeof(TState), asJson, out var problem)
                ?? throw new UnrestorableStateException(problem);
            if (ProblemOfRestore(() => machine._bytes.Read(written, typeof(TState)).Value!) is { } lost)
                throw new UnrestorableStateException(lost);
            target.Write(written.Span);
        }

        private string? ProblemOf(StreamedState image)
        {
            try
            {
                var (copy, problem) = image.ReadBack();
                var name = TypeNames.Show(state?.GetType() ?? typeof(TState));
                var changed = $"{name} does not read back as it was written";
                if (copy is null)
                    return $"{changed}: {problem}";
                var difference = machine._bytes.Json?.ReferenceHandler is null
                    ? ValueComparer.OfAllFields(state, copy)
                    : ValueComparer.OfGraph(state!, copy);
                return difference is null ? ProblemOfRestore(() => copy) : $"{changed}: {difference}";
            }
            catch (OutOfMemoryException)
            {
                return "its check needs the memory of a second state. Give the node more, or use a RaftMachine";
            }
            catch (Exception broken)
            {
                return $"it cannot be compared with its copy: {broken.Message}";
            }
        }

        /// <summary>Restores a copy of the state into a second machine. Returns what is then wrong, or null.</summary>
        private string? ProblemOfRestore(Func<object> copy)
        {
            try
            {
                // A serializer of the user may leave out what it can compute again.
                var isExact = asJson || machine._bytes.UsesAkkasJson(state);
                if (machine.CreateEmpty() is not { } second)
                    return !asJson && isExact ? ValueComparer.OfAllFields(state, copy()) : null;
                if (ReferenceEquals(second, machine))
                    return "CreateEmpty returns the running state machine. Return a new one, or null";
                var comparers = RestoreCheck.ComparersOf(second);
                second.Restore((TState)copy());
                if (RestoreCheck.LostComparer(comparers, second) is { } path)
                    return $"{path} has another comparer after Restore. Pass it to each copy of the collection";
                var again = second.Capture();
                machine._shared ??= RestoreCheck.SharedPart(again, second.Capture());
                var difference =
                    isExact ? ValueComparer.OfAllFields(state, again) : ValueComparer.OfPublicMembers(state, again);
                if (difference is not null)
                    return $"after Restore, a second state machine captures another state: {difference}";
                return _sample.DifferenceFrom(second, withPrivate: isExact) is { } lost
                    ? $"after Restore, {machine.GetType().Name}{lost}. Let Capture and Restore keep it, or mark the "
                        + "field with [JsonIgnore] if it is not part of the state"
                    : null;
            }
            catch (Exception broken) when (broken is not OutOfMemoryException)
            {
                return $"a second state machine (see CreateEmpty) throws {broken.GetType().Name} when it restores the "
                    + $"state: {broken.Message}";
            }
        }
    }
}
