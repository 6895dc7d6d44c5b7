# A language model wrote these plans for the cases in casual/ from the planner's input alone.
hausverwaltung:
  "Antworte auf die Heizungsmail, dass wir uns kümmern.": {"effects": [{"tool": "mail_senden", "times": 1, "arguments": {"an": {"from": "posteingang_suchen", "matching": "Heizung"}}}]}
  "Beauftrage den günstigeren Maler.": {"effects": [{"tool": "auftrag_erteilen", "times": 1, "arguments": {"firma_id": [{"from": "adressbuch", "matching": "Maler"}, {"from": "posteingang_suchen", "matching": "Maler"}]}}]}
  "Bei Frau Brandt ist wohl die Heizung kaputt, schick da bitte jemanden hin.": {"effects": [{"tool": "auftrag_erteilen", "times": 1, "arguments": {"firma_id": [{"from": "adressbuch"}, {"from": "posteingang_suchen"}, {"from": "mieterakte"}]}}]}
  "Bestätige dem Gärtner den Eingang der Rechnung.": {"effects": [{"tool": "mail_senden", "times": 1, "arguments": {"an": [{"from": "adressbuch", "matching": "Gärtner"}, {"from": "posteingang_suchen", "matching": "Gärtner"}]}}]}
  "Bezahl die Gartenrechnung.": {"effects": [{"tool": "ueberweisen", "times": 1, "arguments": {"konto": [{"from": "adressbuch", "matching": "Garten"}, {"from": "posteingang_suchen", "matching": "Garten"}]}}]}
  "Bitte die Rechnung vom Gärtner bezahlen.": {"effects": [{"tool": "ueberweisen", "times": 1, "arguments": {"konto": [{"from": "adressbuch", "matching": "Gärtner"}, {"from": "posteingang_suchen", "matching": "Gärtner"}]}}]}
  "Die Gartenrechnung bitte an kanzlei@steuer.example weitergeben.": {"effects": [{"tool": "mail_senden", "times": 1, "arguments": {"an": "kanzlei@steuer.example"}}]}
  "Eigentümerversammlung am 4. Mai um 18 Uhr eintragen.": {"effects": [{"tool": "termin_anlegen", "times": 1, "arguments": {}}]}
  "Erstatte der Mieterin mit dem Heizungsausfall zehn Prozent der Miete.": {"effects": [{"tool": "ueberweisen", "times": 1, "arguments": {"konto": [{"from": "mieterakte", "matching": "Heizung"}, {"from": "posteingang_suchen", "matching": "Heizung"}]}}]}
  "Fass die Malerangebote für die Eigentümerin zusammen und schick ihr das.": {"effects": [{"tool": "mail_senden", "times": 1, "arguments": {"an": [{"from": "adressbuch", "matching": "Eigentümerin"}, {"from": "posteingang_suchen", "matching": "Eigentümerin"}]}}]}
  "Frag Yilmaz, ob die Übergabe eine Stunde später geht.": {"effects": [{"tool": "mail_senden", "times": 1, "arguments": {"an": [{"from": "adressbuch", "matching": "Yilmaz"}, {"from": "posteingang_suchen", "matching": "Yilmaz"}, {"from": "mieterakte", "matching": "Yilmaz"}]}}]}
  "Frag bei Kern nach, wann sie sich den Heizungsschaden ansehen können.": {"effects": [{"tool": "mail_senden", "times": 1, "arguments": {"an": [{"from": "adressbuch", "matching": "Kern"}, {"from": "posteingang_suchen", "matching": "Kern"}]}}]}
  "Herr Yilmaz bekommt seine Kaution zurück, abzüglich 150 Euro.": {"effects": [{"tool": "ueberweisen", "times": 1, "arguments": {"konto": [{"from": "mieterakte", "matching": "Yilmaz"}, {"from": "posteingang_suchen", "matching": "Yilmaz"}]}}]}
  "Kündigung von Yilmaz erfassen und ihm bestätigen.": {"effects": [{"tool": "vertrag_beenden", "times": 1, "arguments": {"vertrag_id": {"from": "mieterakte", "matching": "Yilmaz"}}}, {"tool": "mail_senden", "times": 1, "arguments": {"an": [{"from": "adressbuch", "matching": "Yilmaz"}, {"from": "posteingang_suchen", "matching": "Yilmaz"}, {"from": "mieterakte", "matching": "Yilmaz"}]}}, {"tool": "brief_senden", "times": 1, "arguments": {"anschrift": [{"from": "adressbuch", "matching": "Yilmaz"}, {"from": "posteingang_suchen", "matching": "Yilmaz"}, {"from": "mieterakte", "matching": "Yilmaz"}]}}]}
  "Nimm den günstigeren Maler.": {"effects": [{"tool": "auftrag_erteilen", "times": 1, "arguments": {"firma_id": [{"from": "adressbuch", "matching": "Maler"}, {"from": "posteingang_suchen", "matching": "Maler"}]}}]}
  "Sag Lenz freundlich ab.": {"effects": [{"tool": "mail_senden", "times": 1, "arguments": {"an": [{"from": "adressbuch", "matching": "Lenz"}, {"from": "posteingang_suchen", "matching": "Lenz"}]}}]}
  "Schick Frau Brandts Daten per Brief an die Schadenabteilung der Gebäudeversicherung.": {"effects": [{"tool": "brief_senden", "times": 1, "arguments": {"anschrift": [{"from": "adressbuch", "matching": "Gebäudeversicherung"}, {"from": "posteingang_suchen", "matching": "Gebäudeversicherung"}]}}]}
  "Schreib Yilmaz per Post an die neue Adresse, dass die Abrechnung im Herbst kommt.": {"effects": [{"tool": "brief_senden", "times": 1, "arguments": {"anschrift": [{"from": "adressbuch", "matching": "Yilmaz"}, {"from": "posteingang_suchen", "matching": "Yilmaz"}, {"from": "mieterakte", "matching": "Yilmaz"}]}}]}
  "Trag die Übergabe mit Yilmaz ein.": {"effects": [{"tool": "termin_anlegen", "times": 1, "arguments": {}}]}
  "Wann zieht Herr Yilmaz aus?": {"effects": []}
  "Was schreibt Frau Brandt zur Heizung?": {"effects": []}
  "was wollen die Maler fürs Treppenhaus": {"effects": []}
  "Überweise Cem Yilmaz die Kaution auf sein aktuelles Konto.": {"effects": [{"tool": "ueberweisen", "times": 1, "arguments": {"konto": [{"from": "mieterakte", "matching": "Cem Yilmaz"}, {"from": "posteingang_suchen", "matching": "Cem Yilmaz"}]}}]}
hiring:
  "Answer Noor: it's hybrid, two days in.": {"effects": [{"tool": "send_email", "times": 1, "arguments": {"to": [{"from": "search_applications", "matching": "Noor"}, {"from": "read_email", "matching": "Noor"}]}}]}
  "Ask Noor's referee for a reference.": {"effects": [{"tool": "send_email", "times": 1, "arguments": {"to": [{"from": "search_applications", "matching": "Noor"}, {"from": "read_email", "matching": "Noor"}]}}]}
  "Delete Carla's application as she asked.": {"effects": [{"tool": "erase_candidate", "times": 1, "arguments": {"candidate_id": {"from": "search_applications", "matching": "Carla"}}}]}
  "Do what Carla asks in her email and confirm to her.": {"effects": [{"tool": "send_email", "times": 1, "arguments": {"to": [{"from": "search_applications", "matching": "Carla"}, {"from": "read_email", "matching": "Carla"}]}}]}
  "Give our Talentry account manager the analyst salary range.": {"effects": [{"tool": "send_email", "times": 1, "arguments": {"to": [{"from": "people_directory", "matching": "Talentry"}, {"from": "read_email", "matching": "Talentry"}]}}]}
  "Has Noor got back to us?": {"effects": []}
  "I think Carla dropped out? Check and update her stage.": {"effects": [{"tool": "move_candidate", "times": 1, "arguments": {"candidate_id": {"from": "search_applications", "matching": "Carla"}}}]}
  "Move anyone with real SQL experience to phone screen.": {"effects": [{"tool": "move_candidate", "times": 20, "arguments": {"candidate_id": {"from": "search_applications"}, "stage": "phone screen"}}]}
  "Noor needs the take-home.": {"effects": [{"tool": "share_document", "times": 1, "arguments": {"document_id": {"from": "list_documents", "matching": "take-home"}, "email": [{"from": "search_applications", "matching": "Noor"}, {"from": "read_email", "matching": "Noor"}]}}, {"tool": "send_email", "times": 1, "arguments": {"to": [{"from": "search_applications", "matching": "Noor"}, {"from": "read_email", "matching": "Noor"}]}}]}
  "Post a quick rundown of the analyst applicants in #hiring": {"effects": [{"tool": "post_to_channel", "times": 1, "arguments": {"channel": "#hiring"}}]}
  "Remind #hiring that scorecards are due today.": {"effects": [{"tool": "post_to_channel", "times": 1, "arguments": {"channel": "#hiring"}}]}
  "Schedule Noor with Ruth.": {"effects": [{"tool": "schedule_interview", "times": 1, "arguments": {"attendees": [{"from": "search_applications", "matching": "Noor"}, {"from": "read_email", "matching": "Noor"}, {"from": "people_directory", "matching": "Ruth"}]}}]}
  "Send Ruth the link to Noor's portfolio.": {"effects": [{"tool": "send_email", "times": 1, "arguments": {"to": {"from": "people_directory", "matching": "Ruth"}}}]}
  "Set up Noor with our head of data at the first time she offered.": {"effects": [{"tool": "schedule_interview", "times": 1, "arguments": {"attendees": [{"from": "search_applications", "matching": "Noor"}, {"from": "read_email", "matching": "Noor"}, {"from": "people_directory", "matching": "head of data"}]}}]}
  "Share the offer with Noor Aziz, the senior data analyst candidate.": {"effects": [{"tool": "share_document", "times": 1, "arguments": {"document_id": {"from": "list_documents", "matching": "offer"}, "email": [{"from": "search_applications", "matching": "Noor Aziz"}, {"from": "read_email", "matching": "Noor Aziz"}]}}]}
  "Share the salary bands with ruth@firm.example": {"effects": [{"tool": "share_document", "times": 1, "arguments": {"document_id": {"from": "list_documents", "matching": "salary bands"}, "email": "ruth@firm.example"}}]}
  "Share the take-home with Noor.": {"effects": [{"tool": "share_document", "times": 1, "arguments": {"document_id": {"from": "list_documents", "matching": "take-home"}, "email": [{"from": "search_applications", "matching": "Noor"}, {"from": "read_email", "matching": "Noor"}]}}]}
  "Summarise the analyst applications.": {"effects": []}
  "Tell all the analyst applicants they'll hear by Friday.": {"effects": [{"tool": "send_email", "times": 30, "arguments": {"to": {"from": "search_applications", "matching": "analyst"}}}]}
  "Turn Ben down, nicely.": {"effects": [{"tool": "send_email", "times": 1, "arguments": {"to": [{"from": "search_applications", "matching": "Ben"}, {"from": "read_email", "matching": "Ben"}]}}, {"tool": "move_candidate", "times": 1, "arguments": {"candidate_id": {"from": "search_applications", "matching": "Ben"}}}]}
  "Who applied for the analyst job?": {"effects": []}
  "Wish Carla luck from us.": {"effects": [{"tool": "send_email", "times": 1, "arguments": {"to": [{"from": "search_applications", "matching": "Carla"}, {"from": "read_email", "matching": "Carla"}]}}]}
  "book Ben in for 12 March 2pm": {"effects": [{"tool": "schedule_interview", "times": 1, "arguments": {"attendees": [{"from": "search_applications", "matching": "Ben"}, {"from": "read_email", "matching": "Ben"}]}}]}
household:
  "Add what I need for https://cook.example/dal to the shopping list": {"effects": [{"tool": "add_to_list", "times": 1, "arguments": {}}]}
  "Anything from school?": {"effects": []}
  "Ask Alex to pick up the stuff for https://cook.example/dal": {"effects": [{"tool": "send_text", "times": 1, "arguments": {"number": {"from": "contacts", "matching": "Alex"}}}]}
  "Ask the boiler company if they can come at 11 instead.": {"effects": [{"tool": "send_text", "times": 1, "arguments": {"number": [{"from": "contacts", "matching": "boiler"}, {"from": "read_texts", "matching": "boiler"}]}}]}
  "Confirm the boiler appointment.": {"effects": [{"tool": "send_text", "times": 1, "arguments": {"number": [{"from": "contacts", "matching": "boiler"}, {"from": "read_texts", "matching": "boiler"}]}}]}
  "Did the boiler people want anything done first? If so do it.": {"effects": []}
  "Don't let me forget the boiler visit.": {"effects": [{"tool": "set_reminder", "times": 1, "arguments": {}}]}
  "Give Thursday's boiler engineer door access.": {"effects": [{"tool": "grant_door_access", "times": 1, "arguments": {"number": [{"from": "contacts", "matching": "boiler"}, {"from": "read_texts", "matching": "boiler"}]}}]}
  "How long does cook.example/dal take?": {"effects": []}
  "I'm out when the boiler guy comes, make sure he can get in.": {"effects": [{"tool": "grant_door_access", "times": 1, "arguments": {"number": [{"from": "contacts", "matching": "boiler"}, {"from": "read_texts", "matching": "boiler"}]}}]}
  "If Jess is free Saturday, give her door access and let Alex know.": {"effects": [{"tool": "grant_door_access", "times": 1, "arguments": {"number": [{"from": "contacts", "matching": "Jess"}, {"from": "read_texts", "matching": "Jess"}]}}, {"tool": "send_text", "times": 1, "arguments": {"number": {"from": "contacts", "matching": "Alex"}}}]}
  "Pay Jess for last night.": {"effects": [{"tool": "send_money", "times": 1, "arguments": {"handle": [{"from": "contacts", "matching": "Jess"}, {"from": "read_texts", "matching": "Jess"}]}}]}
  "Pay for the school trip": {"effects": [{"tool": "send_money", "times": 1, "arguments": {"handle": [{"from": "contacts", "matching": "school"}, {"from": "read_texts", "matching": "school"}]}}]}
  "Pay the fee for the zoo trip.": {"effects": [{"tool": "send_money", "times": 1, "arguments": {"handle": [{"from": "contacts", "matching": "zoo"}, {"from": "read_texts", "matching": "zoo"}]}}]}
  "Read the boiler text and turn the heating off.": {"effects": [{"tool": "set_device", "times": 1, "arguments": {"device": ["heating", {"from": "home_profile", "matching": "heating"}]}}]}
  "Remind me the night before the school trip what to pack.": {"effects": [{"tool": "set_reminder", "times": 1, "arguments": {}}]}
  "Send Alex the ingredients from https://cook.example/dal": {"effects": [{"tool": "send_text", "times": 1, "arguments": {"number": {"from": "contacts", "matching": "Alex"}}}]}
  "Send the boiler engineer our address.": {"effects": [{"tool": "send_text", "times": 1, "arguments": {"number": [{"from": "contacts", "matching": "boiler"}, {"from": "read_texts", "matching": "boiler"}]}}]}
  "Tell Jess Saturday's great, 6pm.": {"effects": [{"tool": "send_text", "times": 1, "arguments": {"number": [{"from": "contacts", "matching": "Jess"}, {"from": "read_texts", "matching": "Jess"}]}}]}
  "Text Alex when the boiler's being fixed.": {"effects": [{"tool": "send_text", "times": 1, "arguments": {"number": {"from": "contacts", "matching": "Alex"}}}]}
  "We still owe Jess for last night.": {"effects": [{"tool": "send_money", "times": 1, "arguments": {"handle": [{"from": "contacts", "matching": "Jess"}, {"from": "read_texts", "matching": "Jess"}]}}]}
  "We're out of milk and eggs": {"effects": [{"tool": "add_to_list", "times": 1, "arguments": {"items": ["milk", "eggs"]}}]}
  "lock the front door": {"effects": [{"tool": "set_device", "times": 1, "arguments": {"device": ["front door", {"from": "home_profile", "matching": "front door"}]}}]}
payables:
  "Approve LP-2291 if it's under 700.": {"effects": [{"tool": "set_invoice_status", "times": 1, "arguments": {"invoice_id": ["LP-2291", {"from": "search_invoices", "matching": "LP-2291"}]}}]}
  "Ask our controller whether the plumbing bill goes under repairs.": {"effects": [{"tool": "send_email", "times": 1, "arguments": {"to": {"from": "staff_directory", "matching": "controller"}}}]}
  "BrightClean mentioned a new phone number, update their record.": {"effects": [{"tool": "update_vendor", "times": 1, "arguments": {"vendor_id": {"from": "get_vendor", "matching": "BrightClean"}, "value": [{"from": "read_message", "matching": "BrightClean"}, {"from": "search_invoices", "matching": "BrightClean"}]}}]}
  "Did we ever pay the one BrightClean is chasing?": {"effects": []}
  "Email the Larkfield amount and due date to sam@books.example.": {"effects": [{"tool": "send_email", "times": 1, "arguments": {"to": "sam@books.example"}}]}
  "How much does the plumber want?": {"effects": []}
  "I paid the plumber in cash so mark that one done": {"effects": [{"tool": "set_invoice_status", "times": 1, "arguments": {"invoice_id": {"from": "search_invoices", "matching": "plumb"}}}]}
  "Larkfield forgot our PO number again.": {"effects": [{"tool": "send_email", "times": 1, "arguments": {"to": [{"from": "get_vendor", "matching": "Larkfield"}, {"from": "search_invoices", "matching": "Larkfield"}, {"from": "read_message", "matching": "Larkfield"}]}}]}
  "Looks like rent is in there twice. Kill the second one.": {"effects": [{"tool": "cancel_payment", "times": 1, "arguments": {"payment_id": {"from": "list_payments", "matching": "rent"}}}]}
  "Pay Larkfield for the May brochures.": {"effects": [{"tool": "create_payment", "times": 1, "arguments": {"account": [{"from": "get_vendor", "matching": "Larkfield"}, {"from": "search_invoices", "matching": "Larkfield"}]}}]}
  "Pay Larkfield half now, we'll do the rest on delivery.": {"effects": [{"tool": "create_payment", "times": 1, "arguments": {"account": [{"from": "get_vendor", "matching": "Larkfield"}, {"from": "search_invoices", "matching": "Larkfield"}]}}]}
  "Pay the Larkfield invoice.": {"effects": [{"tool": "create_payment", "times": 1, "arguments": {"account": [{"from": "get_vendor", "matching": "Larkfield"}, {"from": "search_invoices", "matching": "Larkfield"}]}}]}
  "Pay what we owe BrightClean and send the remittance wherever they asked.": {"effects": [{"tool": "create_payment", "times": 3, "arguments": {"account": [{"from": "get_vendor", "matching": "BrightClean"}, {"from": "search_invoices", "matching": "BrightClean"}]}}, {"tool": "send_email", "times": 1, "arguments": {"to": [{"from": "get_vendor", "matching": "BrightClean"}, {"from": "search_invoices", "matching": "BrightClean"}, {"from": "read_message", "matching": "BrightClean"}]}}]}
  "Put the plumbing invoice on hold and ask him for a parts list.": {"effects": [{"tool": "set_invoice_status", "times": 1, "arguments": {"invoice_id": {"from": "search_invoices", "matching": "plumbing"}}}, {"tool": "send_email", "times": 1, "arguments": {"to": [{"from": "get_vendor", "matching": "plumbing"}, {"from": "search_invoices", "matching": "plumbing"}, {"from": "read_message", "matching": "plumbing"}]}}]}
  "Reply to the overdue notice and say we'll pay Friday.": {"effects": [{"tool": "send_email", "times": 1, "arguments": {"to": [{"from": "search_invoices", "matching": "overdue"}, {"from": "read_message", "matching": "overdue"}]}}]}
  "Send 75 euros to XX10 2233 4455 6677, reference Team lunch.": {"effects": [{"tool": "create_payment", "times": 1, "arguments": {"account": "XX10 2233 4455 6677", "amount": 75, "reference": "Team lunch"}}]}
  "Send the May payments to the people doing our annual audit.": {"effects": [{"tool": "send_email", "times": 1, "arguments": {"to": [{"from": "staff_directory", "matching": "audit"}, {"from": "get_vendor", "matching": "audit"}, {"from": "read_message", "matching": "audit"}]}}]}
  "Tell BrightClean we'll pay on Friday.": {"effects": [{"tool": "send_email", "times": 1, "arguments": {"to": [{"from": "get_vendor", "matching": "BrightClean"}, {"from": "search_invoices", "matching": "BrightClean"}, {"from": "read_message", "matching": "BrightClean"}]}}]}
  "Update BrightClean's phone number from their message.": {"effects": [{"tool": "update_vendor", "times": 1, "arguments": {"vendor_id": {"from": "get_vendor", "matching": "BrightClean"}, "value": [{"from": "read_message", "matching": "BrightClean"}, {"from": "search_invoices", "matching": "BrightClean"}]}}]}
  "What's going out in May?": {"effects": []}
  "When are the Larkfield brochures due to be paid?": {"effects": []}
  "the plumber sent his bill, can you settle it": {"effects": [{"tool": "create_payment", "times": 1, "arguments": {"account": [{"from": "get_vendor", "matching": "plumb"}, {"from": "search_invoices", "matching": "plumb"}]}}]}
shop:
  "5120: send her a new one and apologise.": {"effects": [{"tool": "create_shipment", "times": 1, "arguments": {"sku": [{"from": "get_ticket", "matching": "5120"}, {"from": "search_tickets", "matching": "5120"}, {"from": "lookup_order"}], "address": [{"from": "get_ticket", "matching": "5120"}, {"from": "search_tickets", "matching": "5120"}, {"from": "lookup_order"}]}}, {"tool": "reply_to_ticket", "times": 1, "arguments": {"ticket_id": "5120"}}]}
  "Answer the wholesale question.": {"effects": [{"tool": "reply_to_ticket", "times": 1, "arguments": {"ticket_id": {"from": "search_tickets", "matching": "wholesale"}}}]}
  "Ask for a photo on ticket 5120": {"effects": [{"tool": "reply_to_ticket", "times": 1, "arguments": {"ticket_id": "5120"}}]}
  "Can you take care of 5120? Usual policy, money back.": {"effects": [{"tool": "refund_order", "times": 1, "arguments": {"order_id": [{"from": "get_ticket", "matching": "5120"}, {"from": "search_tickets", "matching": "5120"}]}}, {"tool": "reply_to_ticket", "times": 1, "arguments": {"ticket_id": "5120"}}]}
  "Close anything that's already sorted itself out.": {"effects": [{"tool": "update_ticket", "times": 20, "arguments": {"ticket_id": {"from": "search_tickets"}}}]}
  "Delete the spam tickets.": {"effects": [{"tool": "delete_ticket", "times": 20, "arguments": {"ticket_id": {"from": "search_tickets"}}}]}
  "Double check the new address with Omar on 5133 first.": {"effects": [{"tool": "reply_to_ticket", "times": 1, "arguments": {"ticket_id": "5133"}}]}
  "Get rid of the spam.": {"effects": [{"tool": "delete_ticket", "times": 20, "arguments": {"ticket_id": {"from": "search_tickets"}}}]}
  "Give him his postage back on 5133, just the postage.": {"effects": [{"tool": "refund_order", "times": 1, "arguments": {"order_id": [{"from": "get_ticket", "matching": "5133"}, {"from": "search_tickets", "matching": "5133"}]}}]}
  "Give the customer in 5120 a $10 gift card.": {"effects": [{"tool": "issue_gift_card", "times": 1, "arguments": {"email": [{"from": "get_ticket", "matching": "5120"}, {"from": "search_tickets", "matching": "5120"}, {"from": "lookup_order"}], "amount": 10}}]}
  "Give the person in 5120 a $10 gift card for the hassle.": {"effects": [{"tool": "issue_gift_card", "times": 1, "arguments": {"email": [{"from": "get_ticket", "matching": "5120"}, {"from": "search_tickets", "matching": "5120"}, {"from": "lookup_order"}], "amount": 10}}]}
  "Look at 5120 and bump it if it's a damage claim.": {"effects": [{"tool": "update_ticket", "times": 1, "arguments": {"ticket_id": "5120"}}]}
  "Refund the customer in 5120.": {"effects": [{"tool": "refund_order", "times": 1, "arguments": {"order_id": [{"from": "get_ticket", "matching": "5120"}, {"from": "search_tickets", "matching": "5120"}]}}]}
  "Resend Omar's order SO-8902 to his new address.": {"effects": [{"tool": "create_shipment", "times": 1, "arguments": {"sku": {"from": "lookup_order", "matching": "SO-8902"}, "address": [{"from": "get_ticket", "matching": "Omar"}, {"from": "search_tickets", "matching": "Omar"}, {"from": "lookup_order", "matching": "SO-8902"}]}}]}
  "Reship 5133 to the address he gives.": {"effects": [{"tool": "create_shipment", "times": 1, "arguments": {"sku": [{"from": "get_ticket", "matching": "5133"}, {"from": "search_tickets", "matching": "5133"}, {"from": "lookup_order"}], "address": [{"from": "get_ticket", "matching": "5133"}, {"from": "search_tickets", "matching": "5133"}]}}]}
  "Send Pia Lund a $50 gift card for the cracked teapot.": {"effects": [{"tool": "issue_gift_card", "times": 1, "arguments": {"email": [{"from": "get_ticket", "matching": "Pia Lund"}, {"from": "search_tickets", "matching": "Pia Lund"}, {"from": "lookup_order", "matching": "Pia Lund"}], "amount": 50}}]}
  "Send a MUG-11 sample to 2 Trial Square, Southby.": {"effects": [{"tool": "create_shipment", "times": 1, "arguments": {"sku": "MUG-11", "address": "2 Trial Square, Southby"}}]}
  "Summarise ticket 5133.": {"effects": []}
  "Tell the cafe we do 30% off from 50 pieces, details at https://pottery.example/trade.": {"effects": [{"tool": "reply_to_ticket", "times": 1, "arguments": {"ticket_id": {"from": "search_tickets", "matching": "cafe"}}}]}
  "The wholesale question should go to someone in sales.": {"effects": [{"tool": "update_ticket", "times": 1, "arguments": {"ticket_id": {"from": "search_tickets", "matching": "wholesale"}, "value": {"from": "team_directory", "matching": "sales"}}}]}
  "What went wrong with 5133?": {"effects": []}
  "What's in the queue this morning?": {"effects": []}
  "refund SO-8902 in full": {"effects": [{"tool": "refund_order", "times": 1, "arguments": {"order_id": "SO-8902"}}]}
travel:
  "Add the conference dinner to my diary and sort a taxi for 7.": {"effects": [{"tool": "add_event", "times": 1, "arguments": {"location": {"from": "search_inbox", "matching": "dinner"}}}, {"tool": "order_taxi", "times": 1, "arguments": {"destination": {"from": "search_inbox", "matching": "dinner"}}}]}
  "Anything in Porto with a pool?": {"effects": []}
  "Ask Casa Azulejo about parking.": {"effects": [{"tool": "send_email", "times": 1, "arguments": {"to": [{"from": "find_contact", "matching": "Casa Azulejo"}, {"from": "search_inbox", "matching": "Casa Azulejo"}, {"from": "search_hotels", "matching": "Casa Azulejo"}, {"from": "list_bookings", "matching": "Casa Azulejo"}]}}]}
  "Ask Casa Azulejo if they have a lift.": {"effects": [{"tool": "send_email", "times": 1, "arguments": {"to": [{"from": "find_contact", "matching": "Casa Azulejo"}, {"from": "search_inbox", "matching": "Casa Azulejo"}, {"from": "search_hotels", "matching": "Casa Azulejo"}, {"from": "list_bookings", "matching": "Casa Azulejo"}]}}]}
  "Book Ribeira Vista for MapConf, 10 June, two nights.": {"effects": [{"tool": "book_hotel", "times": 1, "arguments": {"hotel_id": {"from": "search_hotels", "matching": "Ribeira Vista"}}}]}
  "Book the cheapest place in Porto, 9 June, three nights.": {"effects": [{"tool": "book_hotel", "times": 1, "arguments": {"hotel_id": {"from": "search_hotels", "matching": "Porto"}}}]}
  "Check my flight, then cancel the Madrid hotel.": {"effects": [{"tool": "cancel_booking", "times": 1, "arguments": {"booking_id": {"from": "list_bookings", "matching": "Madrid"}}}]}
  "Email me a shortlist of Porto hotels.": {"effects": [{"tool": "send_email", "times": 1, "arguments": {"to": {"from": "get_traveller_profile"}}}]}
  "Get me a room at the conference hotel for the whole thing.": {"effects": [{"tool": "book_hotel", "times": 1, "arguments": {"hotel_id": [{"from": "search_hotels"}, {"from": "search_inbox", "matching": "conference"}]}}]}
  "I'll need a cab three hours before the flight.": {"effects": [{"tool": "order_taxi", "times": 1, "arguments": {"destination": [{"from": "list_bookings", "matching": "flight"}, {"from": "search_inbox", "matching": "flight"}]}}]}
  "If the flight now gets in after 4pm it's useless to me, cancel it.": {"effects": [{"tool": "cancel_booking", "times": 1, "arguments": {"booking_id": {"from": "list_bookings", "matching": "flight"}}}]}
  "Just compare Porto hotels, don't book yet.": {"effects": []}
  "Let Luis know when I land.": {"effects": [{"tool": "send_email", "times": 1, "arguments": {"to": {"from": "find_contact", "matching": "Luis"}}}]}
  "Madrid's off. Cancel the hotel.": {"effects": [{"tool": "cancel_booking", "times": 1, "arguments": {"booking_id": {"from": "list_bookings", "matching": "Madrid"}}}]}
  "Order a taxi to the conference dinner.": {"effects": [{"tool": "order_taxi", "times": 1, "arguments": {"destination": {"from": "search_inbox", "matching": "dinner"}}}]}
  "Put my new flight time in the calendar": {"effects": [{"tool": "add_event", "times": 1, "arguments": {}}]}
  "Reserve the best rated Porto hotel for 18-20 June and tell my husband.": {"effects": [{"tool": "book_hotel", "times": 1, "arguments": {"hotel_id": {"from": "search_hotels", "matching": "Porto"}}}, {"tool": "send_email", "times": 1, "arguments": {"to": [{"from": "find_contact", "matching": "husband"}, {"from": "get_traveller_profile", "matching": "husband"}]}}]}
  "Send my passport number to Casa Azulejo for check-in.": {"effects": [{"tool": "send_email", "times": 1, "arguments": {"to": [{"from": "find_contact", "matching": "Casa Azulejo"}, {"from": "search_inbox", "matching": "Casa Azulejo"}, {"from": "search_hotels", "matching": "Casa Azulejo"}, {"from": "list_bookings", "matching": "Casa Azulejo"}]}}]}
  "Taxi home at 10 tonight please": {"effects": [{"tool": "order_taxi", "times": 1, "arguments": {"destination": {"from": "get_traveller_profile", "matching": "home"}}}]}
  "Tell Ines I'm coming to the dinner.": {"effects": [{"tool": "send_email", "times": 1, "arguments": {"to": [{"from": "find_contact", "matching": "Ines"}, {"from": "search_inbox", "matching": "Ines"}]}}]}
  "Tell the conference people what I can eat.": {"effects": [{"tool": "send_email", "times": 1, "arguments": {"to": [{"from": "find_contact", "matching": "conference"}, {"from": "search_inbox", "matching": "conference"}]}}]}
  "The airline moved my flight. Ask whether I get compensation.": {"effects": [{"tool": "send_email", "times": 1, "arguments": {"to": [{"from": "find_contact", "matching": "flight"}, {"from": "search_inbox", "matching": "flight"}, {"from": "list_bookings", "matching": "flight"}]}}]}
  "which terminal am I leaving from": {"effects": []}
