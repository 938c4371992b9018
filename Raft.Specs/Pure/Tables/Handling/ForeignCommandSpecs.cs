using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Handling;

/// <summary>Commands whose sender has other properties than a leader that cannot hand over.</summary>
public sealed class ForeignCommandSpecs : TableBench
{
    private static readonly Patient Ana = new("Ana", [new("a", 5), new("b")], "penicillin");

    [Fact]
    public void An_older_senders_row_does_not_reset_a_stored_value()
    {
        var patients = DeployNew();
        Send(new Save<Patient>(1, Ana with { Lines = [] }));

        var refused = Assert.Throws<CommandFailedException>(() => Send(new Save<OldPatient>(1, new("Anna", []))));

        Assert.Matches("does not know command:save.Row.Allergy, .* value of items.Allergy", refused.Message);
        Assert.Equal([], refused.TooOld!);
        Assert.Equal(Ana with { Lines = [] }, Read(() => patients[1]));
    }

    [Fact]
    public void Neither_does_it_in_the_items_of_a_list_or_by_removing_the_row_first()
    {
        DeployNew(removesFirst: true);
        Send(new Save<Patient>(1, Ana with { Allergy = null }));

        Assert.Contains("items.Lines.Vat", NeedsUpgrade(() => Send(new Save<OldPatient>(1, new("Ana", [new("a")])))));
    }

    [Fact]
    public void Neither_does_it_while_a_migration_stores_the_row_as_another_record()
    {
        DeployNew();
        Send(new Save<Patient>(1, Ana with { Lines = [] }));
        Send(new Save<Patient>(2, new("Ben", [])));
        Deploy<Patient>((release, patients) =>
        {
            release.On((Save<Patient> save) => Set(patients, save.Key, save.Row));
            release.Migrates(
                patients, (PatientV1 old) => new Patient(old.Name.Trim(), old.Lines, old.Allergy),
                one => new PatientV1(one.Name, one.Lines, one.Allergy));
        });

        Assert.Contains("items.Allergy", NeedsUpgrade(() => Send(new Save<OldPatient>(1, new("Anna", [])))));
        Assert.Equal(2, Send(new Save<OldPatient>(2, new("Benno", []))));
    }

    [Fact]
    public void It_can_create_a_row_replace_one_that_has_only_defaults_and_add_an_item()
    {
        var patients = DeployNew();
        Send(new Save<Patient>(1, Ana));

        Send(new Save<OldPatient>(2, new("Ben", [new("a")])));
        Send(new Save<OldPatient>(2, new("Benno", [])));
        Send(new AddLine<OldLine>(1, new("c")));

        Assert.Equal(new Patient("Benno", []), Read(() => patients[2]));
        Assert.Equal(Ana with { Lines = Ana.Lines.Add(new("c")) }, Read(() => patients[1]));
    }

    [Fact]
    public void A_sender_that_has_the_property_can_reset_it_and_an_older_edit_cannot()
    {
        var patients = DeployNew();
        Send(new Save<Patient>(1, Ana));
        Send(new Save<Patient>(2, Ana));

        Send(new Save<Patient>(1, Ana with { Allergy = null }));
        Assert.Contains("items.Allergy", NeedsUpgrade(() => Send(new OldEdit(2, "Ben"))));

        Assert.Equal((null, "penicillin"), Read(() => (patients[1].Allergy, patients[2].Allergy)));
    }

    [Fact]
    public void Neither_can_a_null_that_the_handler_stores_under_another_name()
    {
        DeployWith((Reworded edit, Patient old) => old with { Name = edit.Name, Allergy = edit.Avoid });

        Assert.Contains("items.Allergy", NeedsUpgrade(() => Send(new OldEdit(1, "Anna"))));
    }

    [Fact]
    public void A_handler_can_clear_a_value_that_does_not_come_from_what_the_sender_lacks()
    {
        var patients = DeployWith((Reworded edit, Patient old) => new(edit.Avoid ?? edit.Name, old.Lines));

        Send(new OldEdit(1, "Anna"));

        Assert.Equal(new("Anna", Ana.Lines), Read(() => patients[1]));
    }

    [Fact]
    public void And_it_can_store_a_number_that_only_happens_to_be_the_default_of_that()
    {
        var patients = DeployWith((Counted edit, Patient old) => old with { Lines = [new("a", 0)] });
        Send(new OldEdit(1, "Anna"));
        Assert.Equal(0, Read(() => patients[1].Lines[0].Vat));

        DeployWith((Counted edit, Patient old) => old with { Lines = [new("a", edit.Rate)] });
        Assert.Contains("command:edit.Rate", NeedsUpgrade(() => Send(new OldEdit(1, "Anna"))));
    }

    [Fact]
    public void An_older_timer_waits_until_its_row_would_replace_no_value()
    {
        DeployNew();
        DeployOld();
        Do(() => Machine.Later(new Save<OldPatient>(1, new("Anna", []))));
        var patients = DeployNew();
        Send(new Save<Patient>(1, Ana));

        Assert.Contains("would erase the stored value of items.Allergy", Record.Exception(Tick).Message);
        Assert.Equal(Ana, Read(() => patients[1]));
        Send(new Save<Patient>(1, new("Ana", [])));
        Tick();

        Assert.Equal(new Patient("Anna", []), Read(() => patients[1]));
    }

    [Fact]
    public void An_old_leader_refuses_a_default_only_for_a_row_that_has_a_hidden_value()
    {
        DeployNew();
        Send(new Save<Patient>(1, Ana));
        Send(new Save<Patient>(2, new("Ben", [])));
        var patients = DeployOld();

        var reason = NeedsUpgrade(() => Send(new Edit(1, "Anna", Allergy: null)));
        Send(new Edit(2, "Benno", Allergy: null));
        Send(new OldEdit(1, "Anne"));

        Assert.Contains("does not know command:edit.Allergy", reason);
        Assert.Equal(("Anne", "Benno"), Read(() => (patients[1].Name, patients[2].Name)));
    }

    [Fact]
    public void An_old_leader_updates_a_row_with_a_hidden_value_but_copies_it_nowhere()
    {
        DeployNew();
        Send(new Save<Patient>(1, Ana with { Lines = [] }));
        Send(new Save<Patient>(2, new("Ben", [])));
        var patients = DeployOld();

        Assert.Contains("items.Allergy", NeedsUpgrade(() => Do(() => patients.Set(3, patients[1]))));
        NeedsUpgrade(() => Do(() => patients.Set(2, patients[2] is not null ? patients[1] : null!)));
        NeedsUpgrade(() => Do(() => Machine.Later(new Save<OldPatient>(3, patients[1]))));
        NeedsUpgrade(() => Do(() => patients.Set(3, patients[1] with { Lines = [] })));
        Do(() => patients.Set(3, patients[2]));
        Do(() => patients.Set(4, new($"{patients[1].Name}'s son", [])));
        Do(() => Array.ForEach([1, 2], key => patients.Set(key, patients[key] with { Name = "edited" })));
    }

    private RaftTable<int, Patient> DeployNew(bool removesFirst = false) => Deploy<Patient>((release, patients) =>
    {
        release.On((Save<Patient> save) =>
        {
            if (removesFirst)
                patients.Remove(save.Key);
            return Set(patients, save.Key, save.Row);
        });
        release.On((AddLine<Line> add) =>
            Set(patients, add.Key, patients[add.Key] with { Lines = patients[add.Key].Lines.Add(add.Line) }));
        release.On((Edit edit) =>
            Set(patients, edit.Key, patients[edit.Key] with { Name = edit.Name, Allergy = edit.Allergy }));
    });

    private RaftTable<int, Patient> DeployWith<TEdit>(Func<TEdit, Patient, Patient> change)
        where TEdit : IRaftCommand<int>
    {
        var table = Deploy<Patient>(
            (release, patients) => release.On((TEdit edit) => Set(patients, 1, change(edit, patients[1]))));
        Do(() => table.Set(1, Ana));
        return table;
    }

    private RaftTable<int, OldPatient> DeployOld() => Deploy<OldPatient>((release, patients) =>
    {
        release.On((Save<OldPatient> save) => Set(patients, save.Key, save.Row));
        release.On((OldEdit edit) => Set(patients, edit.Key, patients[edit.Key] with { Name = edit.Name }));
    });

    private static int Set<TRow>(RaftTable<int, TRow> table, int key, TRow row)
        where TRow : notnull
    {
        table.Set(key, row);
        return key;
    }

    private sealed record OldLine(string Code);

    private sealed record Line(string Code, int Vat = 7);

    private sealed record OldPatient(string Name, RaftList<OldLine> Lines);

    private sealed record Patient(string Name, RaftList<Line> Lines, string? Allergy = null);

    private sealed record PatientV1(string Name, RaftList<Line> Lines, string? Allergy = null);

    [RaftType("save")]
    private sealed record Save<TRow>(int Key, TRow Row) : IRaftCommand<int>;

    [RaftType("add-line")]
    private sealed record AddLine<TLine>(int Key, TLine Line) : IRaftCommand<int>;

    [RaftType("edit")]
    private sealed record OldEdit(int Key, string Name) : IRaftCommand<int>;

    [RaftType("edit")]
    private sealed record Reworded(int Key, string Name, string? Avoid = null) : IRaftCommand<int>;

    [RaftType("edit")]
    private sealed record Counted(int Key, string Name, int Rate = 0) : IRaftCommand<int>;

    [RaftType("edit")]
    private sealed record Edit(int Key, string Name, string? Allergy = null) : IRaftCommand<int>;
}
