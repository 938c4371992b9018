namespace Raft.Actors.Machines;

public abstract partial class TypedMachine<TCommand, TQuery, TAnswer, TState>
{
    /// <summary>
    /// A capture. It may share data with the machine, and a command that changed this data would count twice after a
    /// restore. So the image has the bytes from before the next command: see <see cref="FreezeCapture"/>.
    /// </summary>
    private sealed class Image : IMachineImage
    {
        /// <summary>Up to this size, commands also wait for the check, which takes several times as long.</summary>
        private const int SmallBytes = 1 << 20;

        private readonly TypedMachine<TCommand, TQuery, TAnswer, TState> _machine;
        private readonly TState _state;
        private readonly bool _asJson;
        private readonly FieldSample _sample;
        private readonly MissingMembers.Start? _start;
        private readonly Lazy<(FrozenState? Bytes, bool IsChecked, string? Problem)> _frozen;

        public Image(TypedMachine<TCommand, TQuery, TAnswer, TState> machine)
        {
            (_machine, _state, _asJson) = (machine, machine.Capture(), machine._capturesJson);
            (_sample, _frozen) = (FieldSample.Of<TState>(machine), new(Serialize));
            _start = machine._missing?.Captured();
        }

        /// <summary>Returns when the bytes are fixed, by this thread or by another. It does not throw.</summary>
        public void Freeze() => _ = _frozen.Value;

        public void WriteTo(Stream target)
        {
            var (bytes, isChecked, problem) = _frozen.Value;
            if (!isChecked && (problem = ProblemOf(bytes!)) is not null
                && !IsImmutable && Write(out _)?.Checksum != bytes!.Checksum)
            {
                _machine._checksInPause = true;
                problem = "a command has changed the captured state during its check, so from now on commands wait "
                    + "for that check. To shorten the pause, return a deep copy from Capture";
            }

            if (problem is not null)
            {
                _machine._missing?.Failed(_start!);
                throw new UnrestorableStateException(problem);
            }

            bytes!.WriteTo(target);
        }

        private (FrozenState?, bool, string?) Serialize()
        {
            var bytes = Write(out var problem);
            var isLater = bytes is not null && (IsImmutable || (bytes.Length > SmallBytes && !_machine._checksInPause));
            if (bytes is not null && !isLater)
                problem = ProblemOf(bytes);
            Interlocked.CompareExchange(ref _machine._unfrozen, null, this);
            return (bytes, !isLater, problem);
        }

        private FrozenState? Write(out string? problem) =>
            FrozenState.Of(_machine._bytes, _state, typeof(TState), _asJson, out problem);

        private string? ProblemOf(FrozenState bytes)
        {
            try
            {
                var read = bytes.ReadBack(_state);
                if (read.Value is not TState copy)
                    return read.Problem;
                _machine._missing?.ReadBack(_start!, read.Parts);
                return ProblemOfRestore(copy);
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
        private string? ProblemOfRestore(TState copy)
        {
            try
            {
                // A serializer of the user may leave out what it can compute again.
                var isExact = _asJson || _machine._bytes.UsesAkkasJson(_state);
                if (_machine.CreateEmpty() is not { } second)
                    return !_asJson && isExact ? ValueComparer.OfAllFields(_state, copy) : null;
                if (ReferenceEquals(second, _machine))
                    return "CreateEmpty returns the running state machine. Return a new one, or null";
                var comparers = RestoreCheck.ComparersOf(second);
                second.Restore(copy);
                if (RestoreCheck.LostComparer(comparers, second) is { } path)
                    return $"{path} has another comparer after Restore. Pass it to each copy of the collection";
                var again = second.Capture();
                var difference =
                    isExact ? ValueComparer.OfAllFields(_state, again) : ValueComparer.OfPublicMembers(_state, again);
                if (difference is not null)
                    return $"after Restore, a second state machine captures another state: {difference}";
                return _sample.DifferenceFrom(second, withPrivate: isExact) is { } lost
                    ? $"after Restore, {_machine.GetType().Name}{lost}. Let Capture and Restore keep it, or mark the "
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
